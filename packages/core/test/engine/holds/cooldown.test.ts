import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

type Method = "tryAcquire" | "renew";

/** The first call of `failing` has an unknown outcome. */
function backend(release: () => Promise<void>, failing?: Method): LockProvider {
  const send = <Reply>(method: Method, inner: () => Promise<Reply>): Promise<Reply> => {
    if (method !== failing) return inner();
    failing = undefined;
    return Promise.reject(new LockBackendError("cut", { retryable: true }));
  };
  const flaky = faulty({
    release,
    tryAcquire: (inner) => send("tryAcquire", inner),
    renew: (inner) => send("renew", inner),
  });
  return { ...memoryProvider(), claim: (request) => ({ ...flaky.claim(request), forget: async () => true }) };
}

async function coolDown(provider: LockProvider, heldMs: number): Promise<void> {
  await using locks = await createLocks(provider);
  const lock = await locks.acquire("k");
  await sleep(heldMs);
  expect(await lock.expireIn(60_000)).toBe(true);
  await sleep(70_000);
}

test.each([
  ["no request", undefined, 100_000, 0],
  // After an attempt without a reply, every release is repeated.
  ["an attempt", "tryAcquire", 100_000, 2],
  ["a renewal long ago", "renew", 100_000, 1],
  ["its own first request", "renew", 0, 1],
] as const)("a cooldown ends with a release only if a reply was missed: %s", async (_, failing, heldMs, releases) => {
  const release = vi.fn(async () => {});
  await coolDown(backend(release, failing), heldMs);
  expect(release).toHaveBeenCalledTimes(releases);
});

test.each<[string, (member: LockProvider) => LockProvider]>([
  ["quorum", (member) => quorum([memoryProvider(), memoryProvider(), member])],
  ["migration", (member) => migrate({ from: memoryProvider(), to: member, names: { from: "a", to: "b" } })],
])("a cooldown in a %s ends with a release only if a member missed a reply", async (_, combine) => {
  const release = vi.fn(async () => {});
  await coolDown(combine(backend(release)), 0);
  expect(release).not.toHaveBeenCalled();
  await coolDown(combine(backend(release, "renew")), 0);
  expect(release).toHaveBeenCalledOnce();
});
