import { createLocks, LockBackendError, LockTimeoutError } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { striped } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { faulty, never, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

const failure = (call: Promise<unknown>): Promise<Error> =>
  call.then(
    () => expect.unreachable(),
    (error: Error) => error,
  );
const refused = Object.assign(new Error("connect ECONNREFUSED 10.0.0.7:6379"), { retryable: true });

test("a timeout error names the holder, for every way of acquiring", async () => {
  const members = [memoryProvider(), memoryProvider(), memoryProvider(), memoryProvider(), memoryProvider()] as const;
  const providers = {
    memory: members[0],
    quorum: quorum(members.slice(0, 3)),
    migrate: migrate({ from: members[3], to: members[4], names: { from: "old", to: "new" } }),
  };
  for (const [name, provider] of Object.entries(providers)) {
    const [here, there] = [await createLocks(provider), await createLocks(provider)];
    const holder = await here.acquire(name, { owner: "importer:7" });
    const held = { code: "LOCK_TIMEOUT", holder: "importer:7" };
    const message = `"${name}" was not free within 40 ms: "importer:7" holds it`;
    const options = { waitTimeout: 40 };
    expect(await failure(there.acquire(name, options))).toMatchObject({ ...held, message });
    expect(await failure(there.acquire(name, { waitTimeout: 0 }))).toMatchObject(held);
    expect(await failure(there.acquireAll(["a", name], options))).toMatchObject({ ...held, message });
    await holder.release();
    await Promise.all([here.close(), there.close()]);
  }
});

test("it names the holder of a stripe, and a holder in this very process that the backend did not name", async () => {
  const inner = memoryProvider();
  const locks = await createLocks(faulty({}, inner));
  const stripes = striped(locks, "stock", 2);
  const held = await Promise.all([0, 1].map((stripe) => locks.acquire(stripes.keyOf(stripe), { owner: "importer:7" })));
  const error = await failure(stripes.withAnyStripe({ waitTimeout: 40 }, () => {}));
  expect(error.message).toBe('"stock" was not free within 40 ms: "importer:7" holds it');
  for (const lock of held) await lock.release();
});

test("a wait that ends after a failed call reports the failure, not contention", async () => {
  let broken = false;
  const provider = faulty({
    waitTurn: () => sleep(20),
    tryAcquire: (inner) => (broken ? Promise.reject(refused) : inner()),
  });
  const locks = await createLocks(provider);
  const holder = await locks.acquire("k");
  const waits = [100, 300, 500].map((waitTimeout) => failure(locks.acquire("k", { waitTimeout })));
  setTimeout(() => (broken = true), 150);
  setTimeout(() => (broken = false), 320);
  const [before, during, after] = await Promise.all(waits);
  expect(before).toBeInstanceOf(LockTimeoutError);
  expect(during).toBeInstanceOf(LockBackendError);
  expect(during).toMatchObject({ key: "k", retryable: true, cause: refused });
  expect(during?.message).toMatch(/^Cannot acquire "k" after trying for 1\d\d ms: .*connect ECONNREFUSED/);
  expect(during?.stack).toContain("busy-or-broken.test.ts");
  expect(after).toBeInstanceOf(LockTimeoutError);
  broken = true;
  expect(await failure(locks.acquireAll(["j", "k"], { waitTimeout: 60 }))).toMatchObject({ code: "LOCK_BACKEND" });
  broken = false;
  await holder.release();
});

test("a wait that ends while a call is unanswered reports that, with and without earlier replies", async () => {
  let silent = false;
  const provider = faulty({ waitTurn: () => sleep(20), tryAcquire: (inner) => (silent ? never() : inner()) });
  const locks = await createLocks(provider);
  const holder = await locks.acquire("k");
  setTimeout(() => (silent = true), 100);
  const first = await failure(locks.acquire("k", { waitTimeout: 300 }));
  expect(first).toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  expect(first.message).toMatch(
    /^Cannot acquire "k": the backend did not answer for (?:1[89]\d|200) ms\. Check the server and the network\.$/,
  );
  const second = await failure(locks.acquire("j", { waitTimeout: 60 }));
  expect(second.message).toBe(
    'Cannot acquire "j": the backend did not answer for 60 ms. Check the server and the network.',
  );
  silent = false;
  await holder.release();
});

test.each([
  { silentMs: 200, code: "LOCK_TIMEOUT" },
  { silentMs: 700, code: "LOCK_BACKEND" },
])("a long wait for a held key that ends in $silentMs ms of silence gets $code", async ({ silentMs, code }) => {
  let silent = false;
  const provider = faulty({ waitTurn: () => sleep(20), tryAcquire: (inner) => (silent ? never() : inner()) });
  const locks = await createLocks(provider);
  await locks.acquire("k");
  setTimeout(() => (silent = true), 10_000 - silentMs);
  expect(await failure(locks.acquire("k", { waitTimeout: 10_000 }))).toMatchObject({ code });
  await locks.close({ timeout: 100 });
});

test("a backend that got the request only after the deadline is not blamed", async () => {
  const provider = faulty({ claim: (_, make) => (stall(20), make()) });
  const locks = await createLocks(provider);
  const outcome = await locks.acquire("k", { waitTimeout: 1 }).then(
    () => "held",
    ({ code }: { code: string }) => code,
  );
  expect(["held", "LOCK_TIMEOUT"]).toContain(outcome);
});

test("a wait whose session ended meanwhile reports that", async () => {
  const gone = AbortSignal.abort(new Error("session expired"));
  const provider = faulty({ claim: (_, make) => Object.assign(make(), { lost: gone }) });
  const error = await failure((await createLocks(provider)).acquire("k", { waitTimeout: 100 }));
  expect(error).toMatchObject({ code: "LOCK_BACKEND", cause: { cause: { message: "session expired" } } });
});

test.each([90, 0])(
  "a normal in-flight request at the deadline is not a failure, where a release takes %i ms",
  async (release) => {
    const inner = memoryProvider();
    const [near, far] = [
      await createLocks(inner),
      await createLocks(
        faulty(
          {
            waitTurn: "left out",
            tryAcquire: (send) => sleep(90).then(send),
            release: (send) => sleep(release).then(send),
          },
          inner,
        ),
      ),
    ];
    const holder = await near.acquire("k");
    // Most of them end while the lock is being asked about.
    for (let waitTimeout = 200; waitTimeout < 500; waitTimeout += 10) {
      expect(await failure(far.acquire("k", { waitTimeout }))).toBeInstanceOf(LockTimeoutError);
    }
    // The first key takes all the time there is, and leaves none for an answer about the second.
    setTimeout(() => void holder.release(), 250);
    const second = await near.acquire("l");
    expect(await failure(far.acquireAll(["k", "l"], { waitTimeout: 480 }))).toBeInstanceOf(LockTimeoutError);
    await second.release();
  },
);

test("a quick release shows that the backend is quick, although its first reply was slow", async () => {
  let asked = 0;
  const locks = await createLocks(
    faulty({ tryAcquire: (inner) => (asked++ === 0 ? sleep(500).then(inner) : never()) }),
  );
  await locks.withLock("k", () => {});
  expect(await failure(locks.acquire("k", { waitTimeout: 200 }))).toBeInstanceOf(LockBackendError);
});

test("the error names no holder of this process who has released the lock", async () => {
  const inner = memoryProvider();
  const [locks, elsewhere] = [await createLocks(faulty({}, inner)), await createLocks(inner)];
  await locks.withLock("k", { owner: "importer:7" }, () => {});
  await using _held = await elsewhere.acquire("k", { owner: "exporter:8" });
  expect(await failure(locks.acquire("k", { waitTimeout: 40 }))).toMatchObject({ holder: "exporter:8" });
});

test("an unresponsive backend is not blamed either if it got the request after the deadline", async () => {
  const locks = await createLocks(
    faulty({ claim: (_, make) => Object.assign(make(), { tryAcquire: never }, stall(20)) }),
  );
  expect(await failure(locks.acquire("k", { waitTimeout: 1 }))).toBeInstanceOf(LockTimeoutError);
});

test("no waiter reports a failure that occurred after its timeout", async () => {
  const locks = await createLocks(
    faulty({
      tryAcquire: (inner, _, { key }) =>
        key === "k" ? sleep(1).then(() => (stall(60), Promise.reject(refused))) : inner(),
    }),
  );
  await locks.withLock("quick", () => {});
  const errors = await Promise.all([1, 2, 3].map(() => failure(locks.acquire("k", { waitTimeout: 40 }))));
  for (const error of errors) expect(error).toBeInstanceOf(LockTimeoutError);
});

test("a failure is blamed however short the wait, but only until the backend replies again", async () => {
  let failures = 0;
  const tryAcquire = () => (failures-- > 0 ? Promise.reject(refused) : sleep(40).then(() => undefined));
  const locks = await createLocks(faulty({ tryAcquire, waitTurn: () => sleep(1) }));
  await locks.tryAcquire("k");
  failures = 1;
  const errors = await Promise.all([30, 110].map((waitTimeout) => failure(locks.acquire("k", { waitTimeout }))));
  expect(errors).toMatchObject([{ code: "LOCK_BACKEND", cause: refused }, { code: "LOCK_TIMEOUT" }]);
});
