import { createLocks } from "@dlock/core";
import { expect, test, vi } from "vitest";
import { faulty, never, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

/** Locks whose claims have one session for each owner. The backend answers as `backend.state` says. */
async function withSessions() {
  const backend = { state: "busy" as "busy" | "free" | "silent" };
  const sessions = new Map<string, AbortController>();
  const provider = faulty({
    claim: ({ owner }, make) => {
      if (sessions.get(owner)?.signal.aborted !== false) sessions.set(owner, new AbortController());
      const claim = make();
      const inner = claim.tryAcquire.bind(claim);
      const tryAcquire = async (deadline: number) =>
        backend.state === "free" ? inner(deadline) : backend.state === "busy" ? undefined : never();
      return Object.assign(claim, { lost: sessions.get(owner)!.signal, tryAcquire, waitTurn: () => sleep(2_000) });
    },
  });
  const locks = await createLocks(provider, { owner: "me" });
  return {
    backend,
    locks,
    claims: provider.claims,
    expire: (owner = "me") => sessions.get(owner)!.abort(new Error("expired")),
  };
}

test("waiters keep their order when their sessions end, and the failure is retryable", async () => {
  const { backend, expire, locks } = await withSessions();
  const [order, backendFailed] = [[] as number[], vi.fn()];
  locks.on("backendFailed", backendFailed);
  const calls = ["me", "other", "me"].map((owner, place) => locks.withLock("k", { owner }, () => order.push(place)));
  await sleep(10);
  backend.state = "free";
  for (const owner of ["me", "other"]) expire(owner);
  await Promise.all(calls);
  expect(order).toEqual([0, 1, 2]);
  expect(backendFailed.mock.calls[0]).toMatchObject([{ error: { key: "k", retryable: true } }]);
});

test("after a session has ended, all new claims are opened together and in order", async () => {
  const { expire, locks, claims } = await withSessions();
  for (const ttl of [1_000, 2_000, 3_000, 4_000, 5_000]) void locks.acquire("k", { ttl }).catch(() => {});
  await sleep(10);
  expire();
  await sleep(100);
  expect(claims.slice(5)).toMatchObject(claims.slice(0, 5).map(({ ttl }) => ({ ttl })));
  await locks.close();
});

test("calls may start and end before the next claim is created", async () => {
  const { backend, expire, locks } = await withSessions();
  const read = (waitTimeout: number) => locks.withLock("k", { mode: "shared", waitTimeout }, () => "read");
  const calls = [read(13), read(1_000)];
  await sleep(10);
  backend.state = "free";
  expire();
  await sleep(0);
  const outcomes = await Promise.allSettled([...calls, read(1_000)]);
  expect(outcomes).toMatchObject([{ status: "rejected" }, { value: "read" }, { value: "read" }]);
});

test("what a claim learned before its session ended does not make a later call contended", async () => {
  const { backend, expire, locks } = await withSessions();
  const read = () => locks.withLock("k", { mode: "shared" }, () => {});
  const first = read();
  await sleep(10);
  backend.state = "free";
  expire();
  await sleep(0);
  const contended = vi.fn();
  locks.on("contended", contended);
  await Promise.all([first, read()]);
  expect(contended).not.toHaveBeenCalled();
});

test.each(["as", "after"])("waits that are cancelled %s their session ends leave no timer", async (when) => {
  const { backend, expire, locks } = await withSessions();
  const controller = new AbortController();
  if (when === "as") locks.on("backendFailed", () => controller.abort());
  backend.state = "silent";
  const calls = [1, 2].map(() => locks.acquire("k", { mode: "shared", signal: controller.signal }));
  await sleep(10);
  expire();
  controller.abort();
  await Promise.allSettled(calls);
  await sleep(1);
  const soon = vi.getTimerCount();
  await sleep(500);
  // Those of the attempts without an answer stay until their deadlines.
  expect(soon).toBe(vi.getTimerCount());
});

test("backendTimeout counts from the first request without a reply, however many sessions end meanwhile", async () => {
  const { backend, expire, locks } = await withSessions();
  backend.state = "silent";
  const since = performance.now();
  for (const at of [40, 80]) setTimeout(() => expire(), at);
  await expect(locks.acquire("k", { backendTimeout: 100 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(performance.now() - since).toBeLessThan(110);
});

test("a session that ends after its waiter has timed out ends no other wait", async () => {
  const { backend, expire, locks } = await withSessions();
  const impatient = locks.acquire("k", { owner: "hasty", waitTimeout: 50 });
  const patient = locks.withLock("k", { backendTimeout: 300 }, () => "held");
  await sleep(10);
  stall(60);
  expire("hasty");
  await expect(impatient).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  backend.state = "free";
  expect(await patient).toBe("held");
});
