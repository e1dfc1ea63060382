import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createLocks, LockBackendError, type Locks } from "@dlock/core";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

const opened: Locks[] = [];
// Still in the time of the test: `close` waits for a silent backend.
afterEach(() => Promise.all(opened.splice(0).map((locks) => locks.close())));

type Where = Parameters<typeof createLocks>[0];

interface ReceivedWarning {
  readonly code: string;
  readonly message: string;
  /** ms since the locks were made. */
  readonly after: number;
}

async function open(where: Where): Promise<{ readonly locks: Locks; readonly received: readonly ReceivedWarning[] }> {
  const received: ReceivedWarning[] = [];
  const start = performance.now();
  const warning = ({ code, message }: ReceivedWarning) =>
    void received.push({ code, message, after: performance.now() - start });
  const locks = await createLocks(where, { on: { warning: warning as never } });
  opened.push(locks);
  return { locks, received };
}

const never = () => new Promise<never>(() => {});
const refused = async () => {
  throw new LockBackendError("connect ECONNREFUSED 127.0.0.1:6379", { retryable: true });
};

test.each([
  ["is silent", never, "The backend has given no answer for 1000 ms. Check that the server is running"],
  ["refuses", refused, "for 1000 ms (connect ECONNREFUSED 127.0.0.1:6379). Check that the server is running"],
])("a backend that %s from the start causes one warning after a second", async (_, tryAcquire, message) => {
  const { locks, received } = await open(faulty({ tryAcquire }));
  const calls = ["a", "b"].map((key) => locks.acquire(key, { backendTimeout: 5_000 }));
  await Promise.allSettled(calls);
  await expect(locks.acquire("c", { backendTimeout: 5_000 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(received).toEqual([{ code: "NO_ANSWER", message: expect.stringContaining(message), after: 1_000 }]);
});

test("the second of silence counts from the first call, even when that call has ended and a later one waits", async () => {
  const { locks, received } = await open(faulty({ tryAcquire: never }));
  const first = locks.acquire("a", { waitTimeout: 700 });
  await sleep(500);
  await Promise.allSettled([first, locks.acquire("b", { waitTimeout: 2_000 })]);
  expect(received).toMatchObject([{ code: "NO_ANSWER", after: 1_000 }]);
});

test("a backend that replied before is only slow, and a permanent refusal is reported by the error", async () => {
  let answers = true;
  const slow = await open(faulty({ tryAcquire: (inner) => (answers ? inner() : never()) }));
  await (await slow.locks.acquire("k")).release();
  answers = false;
  await expect(slow.locks.acquire("k", { backendTimeout: 3_000 })).rejects.toThrow();
  const wrong = await open(
    faulty({
      tryAcquire: async () => {
        throw new LockBackendError("WRONGPASS");
      },
    }),
  );
  await expect(wrong.locks.acquire("k")).rejects.toThrow("WRONGPASS");
  await sleep(2_000);
  expect([...slow.received, ...wrong.received]).toEqual([]);
});

/** No other test leaves a hold of this key behind, which could have the same token and cause a second warning. */
const forgotten = "forgotten";

test("callers in a server may wait for each other, and cause a warning only after two ttl", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  const { locks, received } = await open("memory:");
  await locks.acquire(forgotten);
  await expect(locks.acquire(forgotten, { waitTimeout: 100_000 })).rejects.toThrow();
  expect(received).toMatchObject([{ code: "SELF_DEADLOCK", after: 60_000 }]);
});

test("a long section is not a forgotten release", async () => {
  const { locks, received } = await open("memory:");
  await Promise.all([1, 2].map(() => locks.withLock("k", () => sleep(20_000))));
  expect(received).toEqual([]);
});

test("a ttl that was meant in seconds causes one warning", async () => {
  const { locks, received } = await open("memory:");
  for (const ttl of [100, 30, 60]) await (await locks.acquire("k", { ttl })).release();
  expect(received).toMatchObject([
    { code: "SHORT_TTL", message: expect.stringMatching(/30 ms.*for 30 seconds, write 30000/) },
  ]);
});

test("the tenth createLocks for one address warns, not counting instances that were closed", async () => {
  const received: string[] = [];
  const adapter = join(await mkdtemp(join(tmpdir(), "dlock-many-")), "adapter.mjs");
  onTestFinished(() => rm(dirname(adapter), { recursive: true }));
  await writeFile(adapter, "export const createProvider = () => ({ guarantees: {}, claim() {} });");
  const where = { url: "xx:1", adapter };
  const another = () => createLocks(where, { on: { warning: ({ message }) => void received.push(message) } });
  for (let i = 0; i < 20; i++) await (await another()).close();
  const all = [];
  for (let i = 0; i < 9; i++) all.push(await another());
  expect(received).toEqual([]);
  all.push(await another(), await another());
  expect(received).toEqual([expect.stringMatching(/^10 createLocks for the same backend are open/)]);
  await Promise.all(all.map((locks) => locks.close()));
});

test("an unawaited call rejects with its key when the locks are closed", async () => {
  const { locks } = await open("memory:");
  await locks.acquire("report");
  const call = locks.withLock("report", () => {});
  void locks.close();
  await expect(call).rejects.toThrow('closed before "report" was acquired: await each call before close()');
});

test("each forgotten release() is reported, even after a timed-out wait and with a polling backend", async () => {
  const { locks, received } = await open(faulty({ waitTurn: "left out" }));
  const first = await locks.acquire(forgotten);
  await expect(locks.acquire(forgotten, { waitTimeout: 100 })).rejects.toThrow();
  const calls = [locks.acquire(forgotten), locks.acquire(forgotten, { waitTimeout: 200_000 })];
  await sleep(61_000);
  expect(received).toMatchObject([{ code: "SELF_DEADLOCK", after: 60_100 }]);
  await first.release();
  await Promise.allSettled(calls);
  expect(received).toHaveLength(2);
});

test("after close, inspect and forceRelease do not claim that an acquisition failed", async () => {
  const { locks } = await open("memory:");
  await locks.close();
  await expect(locks.inspect("k")).rejects.toThrow('closed before inspect("k") finished');
  await expect(locks.forceRelease("k", { any: true })).rejects.toThrow('closed before forceRelease("k") finished');
});
