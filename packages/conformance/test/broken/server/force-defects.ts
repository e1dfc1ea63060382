import type { Harness } from "@dlock/conformance";
import type { FencingToken, LockProvider } from "@dlock/core";
import { memoryHarness } from "../../memory-harness.js";
import type { Defect } from "../defect.js";

/** The memory provider, with some methods overridden for each peer. */
function withMethods(methods: (provider: LockProvider) => Partial<LockProvider>): Harness {
  const harness = memoryHarness();
  const open = async () => {
    const peer = await harness.openLinked!();
    return { ...peer, provider: { ...peer.provider, ...methods(peer.provider) } };
  };
  return { ...harness, open, openLinked: open };
}

const tokensOf = async (provider: LockProvider, key: string) =>
  (await provider.inspect!(key)).holders.map(({ fencingToken }) => fencingToken);

export const forceDefects: Readonly<Record<string, Defect>> = {
  "frees a revoked lock before its holder is notified": {
    harness: () => withMethods(({ evict }) => ({ revoke: evict })),
    breaks: "force/told-first",
  },
  "evicts without checking the fencing token": {
    harness: () => withMethods((provider) => ({ evict: async (key) => void (await provider.forceRelease!(key)) })),
    breaks: "force/other-token",
  },
  "revokes all readers together": {
    harness: () =>
      withMethods((provider) => ({
        async revoke(key: string, token: FencingToken) {
          const tokens = await tokensOf(provider, key);
          if (tokens.includes(token)) for (const one of tokens) await provider.revoke!(key, one);
        },
      })),
    breaks: "force/one-reader",
  },
  "ignores evictions": {
    harness: () => withMethods(() => ({ evict: async () => {} })),
    breaks: "force/silent-holder",
  },
};
