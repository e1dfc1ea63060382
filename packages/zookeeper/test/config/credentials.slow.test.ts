import { createLocks, type Locks } from "@dlock/core";
import { isSelected, startZooKeeper, type StartedZooKeeper } from "@dlock/testbed";
import { assertFasterThan, name, sleep, took, until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { forwardTo } from "../forwarder.js";

const digestOnly = { "enforce.auth.enabled": "true", "enforce.auth.schemes": "digest" };
const saslOnly = {
  "-Dzookeeper.sessionRequireClientSASLAuth": "true",
  "-Dzookeeper.authProvider.sasl": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
};

describe.runIf(isSelected("zookeeper")).each([
  ["a user and password", digestOnly, ""],
  ["SASL", saslOnly, ""],
  ["SASL, and is given a user and password", saslOnly, "me:hunter2@"],
] as const)("a server that requires %s", (_, config, credentials) => {
  let zookeeper: StartedZooKeeper;
  beforeAll(async () => {
    zookeeper = await startZooKeeper(config);
  });
  afterAll(() => zookeeper?.stop());

  const url = (): string => `${zookeeper.url.replace("//", `//${credentials}`)}/app`;
  const error = {
    code: "LOCK_BACKEND",
    retryable: false,
    message: expect.stringMatching(/AUTH_FAILED: the server requires credentials(?!.*hunter2)/),
  };

  test("makes every call fail immediately with a clear error", async () => {
    const warnings: string[] = [];
    const locks = await createLocks(url(), { on: { warning: ({ code }) => void warnings.push(code) } });
    onTestFinished(() => locks.close());
    const calls: readonly ((to: Locks) => Promise<unknown>)[] = [
      (to) => to.acquire(name()),
      (to) => to.tryAcquire(name()),
      (to) => to.withLock(name(), async () => {}),
      (to) => to.inspect(name()),
      () => createLocks(url(), { connect: true }),
    ];
    for (const call of calls) {
      const outcome = call(locks);
      assertFasterThan(await took(outcome.catch(() => {})), 2_000);
      await expect(outcome).rejects.toMatchObject(error);
    }
    await Promise.all(Array.from({ length: 50 }, () => expect(locks.acquire(name())).rejects.toMatchObject(error)));
    expect(warnings).toEqual([]);
  });

  test("is not retried in a loop", async () => {
    const locks = await createLocks(url());
    onTestFinished(() => locks.close());
    const counted = await zookeeper.count(async () => {
      await expect(locks.acquire(name(), { backendTimeout: 5_000 })).rejects.toMatchObject(error);
      await sleep(2_000);
    });
    expect(counted["packets_received"] ?? 0).toBeLessThan(12);
  });
});

describe.runIf(isSelected("zookeeper"))("a server that gets the user and password it requires", () => {
  test("grants locks", async () => {
    const zookeeper = await startZooKeeper(digestOnly);
    onTestFinished(() => zookeeper.stop());
    const locks = await createLocks(`${zookeeper.url.replace("//", "//me:pw@")}/app`, { connect: true });
    onTestFinished(() => locks.close());
    expect(await locks.withLock(name(), async () => "works")).toBe("works");
  });
});

describe.runIf(isSelected("zookeeper"))("a server that starts to require a user and password", () => {
  test("is treated as an outage by clients that were connected before", async () => {
    const [open, strict] = await Promise.all([startZooKeeper(), startZooKeeper(digestOnly)]);
    onTestFinished(() => Promise.all([open.stop(), strict.stop()]).then(() => {}));
    // A server rejects clients that have seen a later transaction than it has.
    await using others = await createLocks(`${strict.url.replace("//", "//me:pw@")}/app`);
    for (let n = 0; n < 20; n++) await others.withLock(name(), () => undefined);
    await others.close();
    const forwarder = await forwardTo(open.port);
    const locks = await createLocks({ url: `zookeeper://127.0.0.1:${forwarder.port}/app`, sessionTimeout: 4_000 });
    onTestFinished(() => locks.close());
    const reported: string[] = [];
    locks.on("backendFailed", ({ error }) => void reported.push(String(error)));
    const key = name();
    const elsewhere = await createLocks(`${open.url}/app`);
    onTestFinished(() => elsewhere.close());
    const holder = await elsewhere.acquire(key);
    const waiting = locks.acquire(key, { backendTimeout: 60_000 });
    waiting.catch(() => {});
    await until(async () => (await locks.inspect(key)).waiters.length === 1);

    forwarder.targetPort = strict.port;
    forwarder.cut();
    await until(() => reported.join().includes("requires credentials"));
    const message = expect.stringContaining("requires credentials") as string;
    const refused = { code: "LOCK_BACKEND", retryable: true, message };
    await expect(locks.tryAcquire(name())).rejects.toMatchObject(refused);

    forwarder.targetPort = open.port;
    forwarder.cut();
    await holder.release();
    await (await waiting).release();
  });
});
