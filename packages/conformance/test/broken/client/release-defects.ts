import type { Harness } from "@dlock/conformance";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { memoryHarness } from "../../memory-harness.js";
import type { Defect } from "../defect.js";

/** What a claim has seen of its releases. */
interface Releases {
  isMissing: boolean;
  wasRevoked: boolean;
  confirmed: number;
  failed: number;
  /** True if any claim of the same provider has missed its hold. */
  isAnyMissing: boolean;
}

/** The memory store, with claims that report a loss if `isLost` says so. */
function reporting(isLost: (releases: Releases) => boolean): Harness {
  const harness = memoryHarness();
  const open = async () => {
    const peer = await harness.openLinked!();
    let isAnyMissing = false;
    const claim = (request: ClaimRequest): Claim => {
      const inner = peer.provider.claim(request);
      const seen = { isMissing: false, wasRevoked: false, confirmed: 0, failed: 0 };
      const release = async () => {
        seen.wasRevoked ||= inner.revoked === true;
        await inner.release().catch((error: unknown) => {
          seen.failed += 1;
          throw error;
        });
        seen.confirmed += 1;
        seen.isMissing = inner.missingAtRelease !== undefined;
        isAnyMissing ||= seen.isMissing;
        // The defect of a batch lasts only for the replies that arrive together.
        setTimeout(() => (isAnyMissing = false));
      };
      const get = () => (isLost({ ...seen, isAnyMissing }) ? "lost" : undefined);
      return Object.create(inner, { release: { value: release, writable: true }, missingAtRelease: { get } });
    };
    return { ...peer, provider: { ...peer.provider, claim } };
  };
  return { ...harness, open, openLinked: open };
}

export const releaseDefects: Readonly<Record<string, Defect>> = {
  "ignores the reply to a release": { harness: () => reporting(() => false), breaks: "release/taken" },
  "takes a second release for a loss": {
    harness: () => reporting(({ isMissing, confirmed }) => isMissing || confirmed > 1),
    breaks: "release/healthy",
  },
  "takes a revoked hold for a missing one": {
    harness: () => reporting(({ isMissing, wasRevoked }) => isMissing || wasRevoked),
    breaks: "release/revoked",
  },
  "does not count a release that had no reply": {
    harness: () => reporting(({ isMissing, failed }) => isMissing || failed > 0),
    breaks: "release/unanswered",
  },
  "blames a whole batch for one missing hold": {
    harness: () => reporting(({ isAnyMissing }) => isAnyMissing),
    breaks: "release/evicted-neighbor",
  },
};
