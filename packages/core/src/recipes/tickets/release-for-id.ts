import { signReceipt } from "../../engine/holds/receipt.js";
import type { TicketCall } from "./resumption.js";
import { release, sendWithRetries } from "./ticket-calls.js";

/**
 * Releases the lock of an id whose label starts with `publicName`. An ordinary release begins with a transfer, which
 * the backend refuses once `forceRelease` has revoked the hold. Such a hold is evicted by its token instead.
 */
export async function releaseForId(call: TicketCall, publicName: string): Promise<boolean> {
  const { provider } = call.coordinator;
  const { key } = call.request;
  const isReleased = await release(call);
  if (isReleased || provider.evict === undefined) return isReleased;

  const options = { holdersOnly: true, keepTokens: true };
  const status = await sendWithRetries(call, async () => provider.inspect?.(key, options));
  const holder = status?.holders.find(({ owner }) => owner.startsWith(publicName));
  if (holder === undefined) return false;

  // The id may have acquired the lock since the refusal, and a late eviction must not end a hold that can be extended.
  // A second refusal proves that the hold with this token is revoked or gone.
  const wasAcquiredSince = await release(call);
  if (wasAcquiredSince) return true;
  await sendWithRetries(call, async () => {
    // Without the receipt, the operator only gets an uncertain result.
    await signReceipt(provider, { key, ...holder }).catch(() => {});
    await provider.evict?.(key, holder.fencingToken);
  });
  return true;
}
