import type { Guarantees } from "@dlock/core";
import type { Harness, Offer } from "../harness/harness.js";
import type { TestContext } from "./context.js";

/** An optional part of the harness, which not every backend can provide. */
type HarnessFeature =
  | "openLinked"
  | "server.restart"
  | "server.failover"
  | "server.pause"
  | "timing.idle"
  | "spawn"
  | "residue"
  | "queued"
  | "aliases"
  | "lateRequests"
  | "quorum";

/** A property that every provider must have, with the code that checks it. */
export interface ConformanceTest {
  /** Stays the same across releases, so that users can filter by it. */
  readonly id: string;
  /** The property, stated as a sentence. */
  readonly title: string;
  readonly needs?: readonly HarnessFeature[] | undefined;
  /** The optional methods under test. The test is skipped for providers that lack any of them. */
  readonly offer?: Offer | readonly Offer[] | undefined;
  /** The optional method whose absence is under test. The test is skipped for providers with it. */
  readonly withoutOffer?: Offer | undefined;
  /**
   * True if the test needs a hold to expire. For holds without a lease, that requires a link that the test can freeze.
   */
  readonly needsExpiry?: boolean | undefined;
  /** True if the test pauses a process with a POSIX signal. Windows skips it. */
  readonly needsSignals?: boolean | undefined;
  /** Returns the guarantee that exempts a provider from this test, or `undefined` if the test applies. */
  readonly exempt?: ((guarantees: Guarantees) => string | undefined) | undefined;
  /** True if the test would disturb concurrent tests, or they would disturb its measurements. */
  readonly runsAlone?: boolean | undefined;
  /** True if the test's durations are fixed, so that a repeat with longer holds would only be a second chance. */
  readonly hasFixedTtl?: boolean | undefined;
  /** Lengthens the timeout of a test that consists of many runs. */
  readonly extraTimeMs?: number | undefined;
  readonly run: (context: TestContext) => Promise<void>;
}

/** Returns why the test does not apply to the backend, or `undefined` if it applies. */
export function skipReason(test: ConformanceTest, harness: Harness): string | undefined {
  if (test.needsSignals && process.platform === "win32") return "Windows has no SIGSTOP";
  const exemption = test.exempt?.(harness.guarantees);
  if (exemption !== undefined) return `guarantees ${exemption}`;
  const lacking = [test.offer ?? []].flat().find((offer) => !offers(harness, offer));
  if (lacking !== undefined) return `provider offers no ${lacking}`;
  if (test.withoutOffer !== undefined && offers(harness, test.withoutOffer)) {
    return `provider offers ${test.withoutOffer}`;
  }
  const expiryFeatures: readonly HarnessFeature[] =
    test.needsExpiry && harness.guarantees.alive !== "lease" ? ["openLinked"] : [];
  const missing = [...(test.needs ?? []), ...expiryFeatures].find((feature) => !hasFeature(harness, feature));
  return missing === undefined ? undefined : `harness has no ${missing}`;
}

/** Returns true if the harness declares the optional method. */
export function offers(harness: Harness, offer: Offer): boolean {
  return (offer === "waitTurn" && harness.guarantees.waiting === "push") || (harness.offers ?? []).includes(offer);
}

function hasFeature(harness: Harness, feature: HarnessFeature): boolean {
  switch (feature) {
    case "server.restart":
      return harness.server?.restart !== undefined;
    case "server.failover":
      return harness.server?.failover !== undefined;
    case "server.pause":
      return harness.server?.pause !== undefined;
    case "timing.idle":
      return harness.timing?.idle !== undefined;
    case "openLinked":
    case "spawn":
    case "residue":
    case "queued":
    case "aliases":
    case "lateRequests":
    case "quorum":
      return harness[feature] !== undefined;
  }
}
