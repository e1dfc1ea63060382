import type { HolderStatus } from "../../contract/lock-status.js";
import { signReceipt } from "../../holds/receipt.js";
import type { TicketCall } from "./takeover.js";
import { allowWhileClosing, release, sendWithRetries } from "./ticket-calls.js";

/** Recognizes the label under which an id or a ticket holds its lock. */
type LabelTest = (label: string) => boolean;

/** Releases the lock of an id or a ticket. A running `close` admits the call and waits for it. */
export function releaseHeld(call: TicketCall, isOwnLabel: LabelTest): Promise<boolean> {
  const released = releaseOrEvict(allowWhileClosing(call), isOwnLabel);
  return call.coordinator.releases.trackTicketRelease(call.request.key, released);
}

/**
 * An ordinary release begins with a transfer, which the backend refuses once `forceRelease` has revoked the hold. Such
 * a hold is evicted by its token instead.
 */
async function releaseOrEvict(call: TicketCall, isOwnLabel: LabelTest): Promise<boolean> {
  const { provider } = call.coordinator;
  const { key } = call.request;
  const isReleased = await release(call);
  if (isReleased || provider.evict === undefined) return isReleased;
  const holder = await findHolder(call, isOwnLabel);
  if (holder === undefined) return false;

  // The hold may have begun since the refusal, and a late eviction must not end a hold that can be extended. Only one
  // that exists both before and after a refusal is certainly revoked.
  const wasAcquiredSince = await release(call);
  if (wasAcquiredSince) return true;
  const survivor = await findHolder(call, isOwnLabel);
  if (survivor?.fencingToken !== holder.fencingToken) return false;
  await sendWithRetries(call, async () => {
    // Without the receipt, the operator only gets an uncertain result.
    await signReceipt(provider, { key, ...holder }).catch(() => {});
    await provider.evict?.(key, holder.fencingToken);
  });
  return true;
}

async function findHolder(call: TicketCall, isOwnLabel: LabelTest): Promise<HolderStatus | undefined> {
  const { coordinator, request } = call;
  const options = { holdersOnly: true, keepTokens: true };
  const status = await sendWithRetries(call, async () => coordinator.provider.inspect?.(request.key, options));
  return status?.holders.find(({ owner }) => isOwnLabel(owner));
}
