// How a holder passes its lock to the next waiter of its turn:
//
// 1. After the holder's task has ended, one request moves the lease to a new claim, the heir.
// 2. Its reply tells the holder that it had the lock throughout, and is the heir's grant. No task starts before that
//    reply, because it would run beside a rival if the lock had been lost.
// 3. After a refusal or an unknown outcome, both claims are released. The waiter has not left its queue, and the claim
//    that keeps the process's place at the backend gets the lock for it later.
import type { Grant, Succession, TrackedClaim } from "../../claims/tracked-claim.js";
import type { Turn } from "../../claims/turn.js";
import type { HoldRegistry } from "../../holds/hold-registry.js";
import { serve } from "../attempt.js";
import type { QueuedClaim } from "./queued-claim.js";
import type { WaiterGroup } from "./waiter-group.js";

interface Heirs {
  readonly group: WaiterGroup;
  /** The claim that keeps the group's next place in the backend's queue. */
  readonly claim: QueuedClaim;
  readonly turn: Turn;
}

/** Implements `Successor.takeOver` for a group whose first waiter qualifies. Calls `onTaken` if a waiter gets the lock. */
export function takeOver(
  holds: HoldRegistry,
  heirs: Heirs,
  passOn: (heir: TrackedClaim) => Succession,
  onTaken: () => void,
): Promise<unknown> | undefined {
  const { request } = heirs.group;
  let heir: TrackedClaim;
  try {
    heir = holds.claims.open(request, { join: true });
  } catch {
    // The holder's release must not fail. The group's next claim reports the error.
    return undefined;
  }
  heirs.turn.recordTakeOver();
  const { reply, confirmed } = passOn(heir);
  const receive = async (): Promise<void> => {
    const grant = await reply.catch(() => undefined);
    if (grant !== undefined && serveHeir(holds, heirs, heir, grant)) return onTaken();
    // Once the former holder is released, a delayed take-over finds nothing to move.
    await confirmed;
    void holds.releases.abandon(heir, request.backendTimeout);
  };
  void holds.releases.runWithoutCaller(receive).finally(holds.releases.begin());
  return confirmed;
}

/** Returns false if the grant came too late, or if nobody wants it. */
function serveHeir(holds: HoldRegistry, { group, claim, turn }: Heirs, heir: TrackedClaim, grant: Grant): boolean {
  // The waiting claim stops when its waiters have left or it gets the lock. In that case, the heir has lost it already.
  if (!claim.isWaiting) return false;
  try {
    return serve(holds, heir, { ...grant, turn }, group.waiters);
  } catch {
    return false;
  }
}
