import { createLocks, LockBackendError } from "@dlock/core";
import { startZooKeeper } from "@dlock/testbed";
import { deadlineIn, name, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { offsetName } from "../../src/lock/namespace/node-name.js";
import { opener as sessionOpener } from "../session/open-session.js";
import { opener } from "../open-provider.js";

const zookeeper = await startZooKeeper();
afterAll(() => zookeeper.stop());
const open = opener((close) => onTestFinished(close));
const openSession = sessionOpener((close) => onTestFinished(close));
const { tree } = zookeeper;

const poisons = [
  "",
  "twelve",
  "inf",
  "nan",
  "1.5",
  "1e3",
  "0x10",
  "007",
  "-0",
  "+5",
  " 5",
  "5\n",
  "\0",
  "{}",
  "\ud83d\udd11",
  "9".repeat(31),
  "9".repeat(30),
  `-${"9".repeat(30)}`,
  "9".repeat(10_000),
  String(2n ** 63n - 1n),
  String(2n ** 63n),
  String(-(2n ** 63n)),
  "0",
  "5",
  "-5",
  "-100000",
];
let spaces = 0;

/** Asserts that the error is typed, is not retryable, and explains the repair. */
function expectDiagnosis(error: unknown, path: string): void {
  expect(error).toBeInstanceOf(LockBackendError);
  expect(error).toMatchObject({ code: "LOCK_BACKEND", retryable: false, noEffect: true });
  expect((error as Error).message).toContain(`the offset of the fencing tokens in ${path} is`);
  expect((error as Error).message).toContain("To repair it, set it to the largest token");
}

async function failureOf(call: Promise<unknown>): Promise<unknown> {
  return call.then(
    (value) => expect.unreachable(`was granted: ${String(value)}`),
    (error: unknown) => error,
  );
}

async function space() {
  const chroot = `/space${(spaces += 1)}`;
  const path = `${chroot}/${offsetName}`;
  return { url: `${zookeeper.url}${chroot}`, chroot, path };
}

describe.each(poisons.map((text) => [JSON.stringify(text.slice(0, 40)), text] as const))(
  "an offset of %s",
  (_, text) => {
    test("an invalid offset yields no token, is named in the error, and is left unchanged", async () => {
      const { url, chroot, path } = await space();
      await tree.create(path, text);
      const key = name();
      for (const terms of [{}, { join: false }, { mode: "shared" }, { limit: 3 }] as const) {
        const one = open(url).claim(key, terms);
        expectDiagnosis(await failureOf(one.tryAcquire(deadlineIn())), path);
        await one.release();
      }
      const sole = open(url, { order: "none" }).claim(key);
      expectDiagnosis(await failureOf(sole.tryAcquire(deadlineIn())), path);
      await sole.release();
      const locks = await createLocks(open(url).provider);
      onTestFinished(() => locks.close());
      expectDiagnosis(await failureOf(locks.acquire(key)), path);
      expectDiagnosis(await failureOf(locks.tryAcquire(key)), path);
      await until(async () => (await tree.paths(chroot)).every((node) => !node.includes("lock-")));
      expect(await tree.data(path)).toBe(text);
      // Follow the advice in the error.
      await tree.remove(path);
      expect((await locks.acquire(key)).fencingToken).toBeGreaterThan(10n ** 15n);
    });

    test("if the offset becomes invalid during a hold, the holder can release, and waiters and inspect get the error", async () => {
      const { url, path } = await space();
      const key = name();
      const holder = open(url).claim(key);
      await holder.tryAcquire(deadlineIn());
      const locks = await createLocks(open(url).provider);
      onTestFinished(() => locks.close());
      const waiter = failureOf(locks.acquire(key));
      await until(async () => (await locks.inspect(key)).waiters.length === 1);
      await tree.setData(path, text);
      expectDiagnosis(await failureOf(locks.inspect(key)), path);
      await holder.release();
      expectDiagnosis(await waiter, path);
      expect(await tree.data(path)).toBe(text);
    });
  },
);

test("a floor that no token could exceed is refused, and raises nothing", async () => {
  const { url, path } = await space();
  const key = name();
  const holder = open(url).claim(key);
  const token = (await holder.tryAcquire(deadlineIn())) as bigint;
  const before = await tree.data(path);
  for (const floor of [2n ** 63n - 1n, 2n ** 63n, 10n ** 30n]) {
    expect(await failureOf(holder.raise(floor))).toMatchObject({
      code: "LOCK_BACKEND",
      retryable: false,
      noEffect: true,
    });
  }
  expect(await tree.data(path)).toBe(before);
  await holder.release();
  expect(await open(url).claim(key).tryAcquire(deadlineIn())).toBeGreaterThan(token);
});

test("tokens are valid even if the server's clock was never set", async () => {
  const { url } = await space();
  const clock = vi.spyOn(Date, "now").mockReturnValue(5_000);
  onTestFinished(() => clock.mockRestore());
  expect(await open(url).claim("k").tryAcquire(deadlineIn())).toBeGreaterThanOrEqual(10n ** 15n);
});

test("inspect shows the holder if there is no offset, as when only Curator has locked", async () => {
  const { url, chroot } = await space();
  await tree.create(`${chroot}/k/_c_0f-lock-0000000001`, "of Curator");
  expect((await open(url).provider.inspect("k")).holders).toMatchObject([{ owner: "of Curator" }]);
});

describe.each([{}, { acl: "creator" }] as const)("with %j, tokens never decrease", (options) => {
  const credentials = "acl" in options ? "me:pw@" : "";
  const raised = async () => {
    const { url, chroot, path } = await space();
    const { claim } = open(url.replace("//", `//${credentials}`), options);
    const first = claim("k");
    const token = (await first.tryAcquire(deadlineIn())) as bigint;
    // An hour ahead of the clock.
    await first.raise(token + 3_600_000_000n);
    await first.release();
    const second = claim("k");
    expect(await second.tryAcquire(deadlineIn())).toBeGreaterThan(token + 3_600_000_000n);
    await second.release();
    const session = await openSession(
      zookeeper.port,
      credentials === "" ? {} : { auth: [{ scheme: "digest", auth: "me:pw" }] },
    );
    return { chroot, path, claim, token, session };
  };

  test("a lowered offset is reported instead of decreasing the tokens", async () => {
    const { path, claim, token, session } = await raised();
    const before = BigInt(Buffer.from((await session.getData(path)).data).toString());
    await session.setData(path, Buffer.from(String(token)), -1);
    for (const terms of [{}, { join: false }, { mode: "shared" }, { limit: 3 }] as const) {
      const one = claim("k", terms);
      const error = await failureOf(one.tryAcquire(deadlineIn()));
      expect(error).toMatchObject({ code: "LOCK_BACKEND", retryable: false });
      expect((error as Error).message).toContain(`${path} went from ${before} to ${token}`);
      await one.release();
    }
    // Follow the advice in the error.
    await session.setData(path, Buffer.from(String(before)), -1);
    expect(await claim("k").tryAcquire(deadlineIn())).toBeGreaterThan(token + 3_600_000_000n);
  });

  test("tokens do not decrease when the offset is deleted", async () => {
    const { path, claim, token, session } = await raised();
    await session.delete(path, -1);
    expect(await claim("k").tryAcquire(deadlineIn())).toBeGreaterThan(token + 3_600_000_000n);
  });
});
