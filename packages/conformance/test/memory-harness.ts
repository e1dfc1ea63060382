import type { Harness } from "@dlock/conformance";
import type { LockProvider } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { wholeAndInParts } from "./model/aliases.js";
import { Network } from "./model/network.js";

/**
 * The memory provider, with a wire between each peer and the store. `provider` is the one on the side of the store, and
 * `wrap` changes how it answers.
 */
export function memoryHarness(
  wrap = (server: LockProvider): LockProvider => server,
): Harness & { readonly provider: LockProvider } {
  let store = memoryStore();
  let provider = wrap(memoryProvider({ store }));
  const network = new Network(
    () => provider,
    (keepData) => {
      if (!keepData) store = memoryStore();
      provider = wrap(memoryProvider({ store }));
    },
  );
  return {
    provider,
    name: "memory",
    guarantees: provider.guarantees,
    offers: [
      "inspect",
      "list",
      "forceRelease",
      "revoke",
      "evict",
      "raise",
      "downgrade",
      "transfer",
      "missingAtRelease",
    ],
    // The head of the queue has a second to take the lock when its turn comes.
    timing: { ttl: 300, slack: 300, deadWaiter: 1_000 },
    open: network.open,
    openLinked: network.open,
    server: network,
    aliases: [wholeAndInParts(network.open)],
    residue: async () => Array.from({ length: store.size }, (_, entry) => `entry ${entry}`),
  };
}
