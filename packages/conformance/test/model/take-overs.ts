import type { Harness } from "@dlock/conformance";
import type { FencingToken, LockProvider } from "@dlock/core";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { memoryHarness } from "../memory-harness.js";

export interface Move {
  readonly holder: Claim;
  readonly heir: Claim;
  readonly request: ClaimRequest;
  readonly deadline: number;
  readonly server: LockProvider;
}

export type TakeOver = (move: Move) => Promise<FencingToken | undefined>;

/** Moves the hold through a ticket, which no other claim can tell from one step. */
export const takeOver: TakeOver = async ({ holder, heir, request: { owner, ttl }, deadline }) => {
  if (holder.transfer === undefined || !Object.hasOwn(holder, "takeOver")) return undefined;
  const ticket = crypto.randomUUID().replaceAll("-", "");
  if ((await holder.transfer({ toTicket: ticket, owner, ttl }, deadline)) === undefined) return undefined;
  Object.defineProperty(holder, "release", { value: async () => {} });
  return heir.transfer!({ fromTicket: ticket, owner, ttl }, Number.POSITIVE_INFINITY);
};

/** The memory store, whose claims have this `takeOver` on the server side of the connection. */
export function withTakeOver(send: TakeOver = takeOver): Harness {
  const harness = memoryHarness((server) => ({
    ...server,
    claim(request) {
      const heir = server.claim(request);
      const value = (holder: Claim, deadline: number) => send({ holder, heir, request, deadline, server });
      return Object.defineProperty(heir, "takeOver", { value });
    },
  }));
  return { ...harness, offers: [...(harness.offers ?? []), "takeOver"] };
}
