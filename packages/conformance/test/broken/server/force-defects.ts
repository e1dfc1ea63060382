import type { Harness } from "@dlock/conformance";
import type { FencingToken, LockProvider } from "@dlock/core";
import { memoryHarness } from "../../memory-harness.js";
import { family } from "../../model/model-provider.js";
import { withProvider } from "../../model/with-provider.js";
import type { Defect } from "../defect.js";
import { type EvictingStore, EvictsAllHolders, EvictsWaiters, SkipsWakeUpOnEviction } from "./broken-evictions.js";

/** The memory provider, with some methods overridden for each peer. */
function withMethods(methods: (provider: LockProvider) => Partial<LockProvider>): Harness {
  const harness = memoryHarness();
  const open = async () => {
    const peer = await harness.openLinked!();
    return { ...peer, provider: { ...peer.provider, ...methods(peer.provider) } };
  };
  return { ...harness, open, openLinked: open };
}

/** The model provider, with the store's `evict`. */
function overStore(store: EvictingStore): Harness {
  const evict = async (key: string, token: FencingToken) => store.evict(key, token);
  const model = { store, guarantees: family, offers: ["raise", "downgrade", "evict"] } as const;
  return withProvider((provider) => ({ ...provider, evict }), model);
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
    also: { "it ends the other holds too": ["force/evicts-one"] },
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
    also: { "these tests evict a holder too": ["force/eviction-wakes", "force/evicts-one"] },
  },
  "wakes no waiter after an eviction": {
    harness: () => overStore(new SkipsWakeUpOnEviction()),
    breaks: "force/eviction-wakes",
  },
  "evicts the other holders too": {
    harness: () => overStore(new EvictsAllHolders()),
    breaks: "force/evicts-one",
  },
  "empties the queue in an eviction": {
    harness: () => overStore(new EvictsWaiters()),
    breaks: "force/evicts-one",
  },
};
