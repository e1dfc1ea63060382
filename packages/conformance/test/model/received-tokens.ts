import type { Harness } from "@dlock/conformance";
import { type Claim, monotonicNow } from "@dlock/core/adapter";
import { memoryHarness } from "../memory-harness.js";

interface Flaws {
  readonly leaseMs?: number;
  readonly keepsToken?: boolean;
}

/** The memory store, which gives the lock to a waiter with a long ttl as soon as it wakes that waiter. */
export function withReceivedTokens({ leaseMs, keepsToken = false }: Flaws = {}): Harness {
  const harness = memoryHarness((server) => ({
    ...server,
    claim(request) {
      const claim = server.claim(request);
      if (request.ttl !== 60_000) return claim;
      const [tryAcquire, waitTurn] = [claim.tryAcquire.bind(claim), claim.waitTurn!.bind(claim)];
      const sending: { -readonly [Name in "received" | "tryAcquire" | "waitTurn"]?: Claim[Name] } = claim;
      sending.tryAcquire = (deadline) => {
        if (!keepsToken) sending.received = undefined;
        return tryAcquire(deadline);
      };
      sending.waitTurn = async (signal) => {
        await waitTurn(signal);
        const token = signal.aborted ? undefined : await tryAcquire(monotonicNow() + 1_000);
        if (token === undefined) return;
        if (leaseMs !== undefined) await claim.renew!(leaseMs);
        sending.received = { claim, token };
      };
      return claim;
    },
  }));
  return { ...harness, offers: [...(harness.offers ?? []), "received"] };
}
