import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { striped } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { HoldRegistry } from "../../../src/engine/holds/hold-registry.js";
import { Bid } from "../../../src/engine/waiting/bid.js";
import { Lineup } from "../../../src/engine/waiting/queue/lineup.js";
import { faulty, never, request, sleep, stall, useVirtualTime } from "../../support.js";
import { errorsOf, keysOf, LimitedServer } from "../admission/limited-server.js";

useVirtualTime();

const quiet = { on: { warning() {} } };

test("if the first of three calls times out during its attempt, the second inherits its claim", async () => {
  const provider = faulty({ tryAcquire: (inner) => inner().then((token) => sleep(100).then(() => token)) });
  const locks = await createLocks(provider, quiet);
  const order: number[] = [];
  const calls = [50, 1_000, 1_000].map((waitTimeout, index) =>
    locks.withLock("k", { waitTimeout }, () => order.push(index)),
  );
  expect(await errorsOf(calls)).toHaveLength(1);
  expect([order, provider.claims.length]).toEqual([[1, 2], 2]);
});

test("a provider that is slow to create a claim is not taken for a silent backend", async () => {
  const provider = faulty({
    claim(_, make) {
      stall(150);
      return { ...(make() as LeaseClaim), tryAcquire: never, release: async () => {}, renew: async () => true };
    },
  });
  const locks = await createLocks(provider, quiet);
  await expect(locks.acquire("k", { waitTimeout: 100 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
});

test("a try that leaves the backlog late keeps its slot for a full backendTimeout", async () => {
  const server = new LimitedServer(1_000);
  server.outage = "silent";
  const locks = await createLocks(server.provider, { ...quiet, backendTimeout: 1_000 });
  const calls = keysOf(500).map((key, index) => sleep(index < 64 ? 0 : 10).then(() => locks.tryAcquire(key)));
  expect(await errorsOf(calls)).toHaveLength(500);
  expect(server.attempts.length).toBeLessThanOrEqual(2 * 64);
});

test("an error that a late try shares with other calls does not blame a pause of the process", async () => {
  const shared = new LockBackendError("the server is down", { retryable: true, noEffect: true });
  const server = new LimitedServer(10);
  server.maxInFlight = 1;
  const locks = await createLocks(server.provider, { ...quiet, backendTimeout: 1_000 });
  const calls = keysOf(100).map((key) => locks.tryAcquire(key));
  await sleep(5_000);
  server.outage = shared;
  const messages = new Set((await errorsOf(calls)).map(({ message }) => message));
  expect([...messages]).toEqual(["the server is down"]);
});

test("the backlog does not shed a queue whose first attempt is in flight", async () => {
  const server = new LimitedServer(1_000, 300);
  server.maxInFlight = 2;
  const locks = await createLocks(server.provider, quiet);
  await locks.withLock("warm", () => {});
  const other = locks.acquire("other");
  await sleep(100);
  // The second reader gets the slot of the other call, too late for a reply of its own.
  const readers = [1, 2].map(() => locks.acquire("k", { mode: "shared", waitTimeout: 400 }));
  const [first, second] = await Promise.allSettled(readers);
  expect([first?.status, second]).toMatchObject(["fulfilled", { reason: { noEffect: false } }]);
  await other;
});

test("the calls of a long queue are served without a search among the others", () => {
  let reads = 0;
  const lineup = new Lineup();
  const sole = { mode: "exclusive", limit: 1, internal: {} };
  for (let order = 0; order < 1_000; order++) lineup.add({ order, request: sole } as never);
  const spies = (["indexOf", "includes"] as const).map((name) => {
    const search: (item: unknown) => unknown = Array.prototype[name];
    return vi.spyOn(Array.prototype, name).mockImplementation(function (this: unknown[], item) {
      if (this.length > 100 && Object.hasOwn(Object(this[0]), "order")) reads += this.length;
      return search.call(this, item) as never;
    });
  });
  while (lineup.nextToBid !== undefined) {
    const bid = { request: sole } as never;
    lineup.advance(bid);
    lineup.removeServed(lineup.callFor(bid), bid);
  }
  for (const spy of spies) spy.mockRestore();
  expect([lineup.size, reads]).toEqual([0, 0]);
});

test("a wait for any stripe that times out in the backlog causes no refusals of endless calls", async () => {
  const server = new LimitedServer(100);
  server.maxInFlight = 1;
  const locks = await createLocks(server.provider, quiet);
  const stripes = striped(locks, "stock", 1);
  const stranger = await (await createLocks(server.direct)).acquire("stock#0/1");
  const impatient = stripes.withAnyStripe({ waitTimeout: 100 }, () => {});
  const backlog = keysOf(200).map((key) => locks.acquire(key));
  await expect(impatient).rejects.toThrow();
  const later = keysOf(200, "later").map((key) => locks.acquire(key));
  expect(await errorsOf([...backlog, ...later])).toEqual([]);
  await stranger.release();
});

test("a given claim, such as a ticket's, is neither released nor replaced when its session ends", async () => {
  const release = vi.fn(async () => {});
  const given = { lost: AbortSignal.abort(), tryAcquire: async () => undefined, release } as unknown as LeaseClaim;
  const holds = new HoldRegistry(memoryProvider(), undefined as never, undefined as never, () => undefined);
  const ofTicket = { ...request, waitTimeout: 0, backendTimeout: 1_000, internal: {} } as never;
  const bid = new Bid(holds, holds.admissionFor("k"), ofTicket, given);
  for (let attempts = 0; attempts < 2; attempts++) await bid.attempt(undefined, performance.now() + 100);
  expect(release).not.toHaveBeenCalled();
  bid.withdraw();
  expect(release).toHaveBeenCalledOnce();
});

test("a slot that arrives for a call that has just given up is freed", async () => {
  const server = new LimitedServer(1_000);
  server.maxInFlight = 1;
  const cancel = new AbortController();
  const claim: LockProvider["claim"] = (request) => {
    if (request.key === "canceled") cancel.abort();
    return server.provider.claim(request);
  };
  const locks = await createLocks({ ...server.provider, claim }, quiet);
  const calls = [locks.acquire("first"), locks.acquire("canceled", { signal: cancel.signal })];
  expect(await errorsOf(calls)).toMatchObject([{ name: "AbortError" }]);
  expect(await locks.withLock("next", { waitTimeout: 200 }, () => "ran")).toBe("ran");
  expect(server.attempts).toEqual(["first", "next"]);
});

test("thousands of calls of alternating kinds all fail if no claim can be created, and the key recovers", async () => {
  let isBroken = false;
  const provider = faulty({
    claim(_, make) {
      if (isBroken) throw new LockBackendError("closed", { retryable: false });
      return make();
    },
  });
  const locks = await createLocks(provider, quiet);
  const holder = await locks.acquire("k");
  let settled = 0;
  for (let index = 0; index < 3_000; index++) {
    const call = locks.withLock("k", { mode: index % 2 === 0 ? "exclusive" : "shared" }, () => {});
    void Promise.allSettled([call]).then(() => (settled += 1));
  }
  isBroken = true;
  await holder.release();
  await sleep(1_000);
  isBroken = false;
  expect(settled).toBe(3_000);
  expect(await locks.withLock("k", { waitTimeout: 1_000 }, () => "served")).toBe("served");
});
