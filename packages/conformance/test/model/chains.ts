import type { Harness } from "@dlock/conformance";
import type { FencingToken } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { memoryHarness } from "../memory-harness.js";

type TryAfter = (claim: Claim, previous: Claim, deadline: number) => Promise<FencingToken | undefined>;

/** Raising the floor to 1 changes nothing, and succeeds only for a holder. */
export const tryAfter: TryAfter = async (claim, previous, deadline) =>
  (await previous.raise!(1n)) ? claim.tryAcquire(deadline) : undefined;

/** The memory store, whose claims have this `tryAfter` on the server side of the connection. */
export function withTryAfter(send: TryAfter = tryAfter): Harness {
  const harness = memoryHarness((server) => ({
    ...server,
    claim(request) {
      const claim = server.claim(request);
      const value = (previous: Claim, deadline: number) => send(claim, previous, deadline);
      return Object.defineProperty(claim, "tryAfter", { value });
    },
  }));
  return { ...harness, offers: [...(harness.offers ?? []), "tryAfter"] };
}
