import { mkdtemp, rm, writeFile } from "node:fs/promises";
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
  ["is silent", never, "Check that the server is running", 5_000],
  ["refuses", refused, "(connect ECONNREFUSED 127.0.0.1:6379). Check that the server is running", 0],
])("a backend that %s from the start causes one warning when an attempt fails", async (_, tryAcquire, text, after) => {
  const { locks, received } = await open(faulty({ tryAcquire }));
  const calls = ["a", "b"].map((key) => locks.acquire(key, { backendTimeout: 5_000 }));
  await Promise.allSettled(calls);
  await expect(locks.acquire("c", { backendTimeout: 5_000 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(received).toEqual([{ code: "NO_ANSWER", message: expect.stringContaining(text), after }]);
});

test("a slow first reply causes no warning, even if it outlasts a waitTimeout", async () => {
  const { locks, received } = await open(faulty({ tryAcquire: (inner) => sleep(4_000).then(inner) }));
  await expect(locks.acquire("a", { waitTimeout: 1_500 })).rejects.toThrow();
  await locks.withLock("b", () => {});
  expect(received).toEqual([]);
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

test("after close, inspect and forceRelease do not claim that an acquisition failed", async () => {
  const { locks } = await open("memory:");
  await locks.close();
  await expect(locks.inspect("k")).rejects.toThrow('closed before inspect("k") finished');
  await expect(locks.forceRelease("k", { any: true })).rejects.toThrow('closed before forceRelease("k") finished');
});
