import type { LockStatus } from "../contract/lock-status.js";
import type { LockProvider } from "../contract/provider.js";

/**
 * Lists the locks found on any member, each as the composite provider's `inspect` reports it. To avoid keeping all keys
 * in memory, it deduplicates by checking whether an already listed member has the key too. Rejects if more than
 * `maxFailures` members fail.
 */
export async function* listMembers(
  members: readonly LockProvider[],
  pattern: string,
  inspect: (key: string) => Promise<LockStatus>,
  maxFailures = 0,
): AsyncGenerator<LockStatus, void> {
  const listed: LockProvider[] = [];
  let failed = 0;
  for (const member of members) {
    const keys = keysIn(member, pattern);
    for (;;) {
      const next = await keys.next().catch((error: unknown) => {
        failed += 1;
        if (failed > maxFailures) throw error;
      });
      if (next === undefined) break;
      if (next.done) {
        listed.push(member);
        break;
      }
      if (await isKnownTo(listed, next.value)) continue;
      const status = await inspect(next.value);
      if (isInUse(status)) yield status;
    }
  }
}

async function* keysIn(member: LockProvider, pattern: string): AsyncGenerator<string, void> {
  for await (const { key } of member.list?.(pattern) ?? []) yield key;
}

/**
 * Resolves with true if the key is in use on any of the members. A failed lookup counts as false, so the lock may be
 * listed twice.
 */
async function isKnownTo(members: readonly LockProvider[], key: string): Promise<boolean> {
  const statuses = members.map(async (member) => isInUse(await member.inspect?.(key)));
  return (await Promise.allSettled(statuses)).some((result) => result.status === "fulfilled" && result.value);
}

function isInUse(status: LockStatus | undefined): boolean {
  return status !== undefined && status.holders.length + status.waiters.length > 0;
}
