import { isSelected, startZooKeeper } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, requestFor, until } from "@dlock/testbed/kit";
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { Session } from "../../src/client/session.js";
import { zookeeperProvider } from "../../src/zookeeper-provider.js";
import { opener } from "../session/open-session.js";

describe.runIf(isSelected("zookeeper"))("after many new keys in a row", async () => {
  const zookeeper = await startZooKeeper({ "-Dznode.container.checkIntervalMs": "3600000" });
  afterAll(() => zookeeper.stop());
  afterEach(() => void vi.restoreAllMocks());
  const openSession = opener((close) => onTestFinished(close));

  /** The providers come from the source, so that a spy sees their requests. */
  async function setUp(options = {}) {
    const [chroot, link] = [`/${name()}`, await zookeeper.link()];
    onTestFinished(() => link.close());
    const open = (url: string) => {
      const opened = zookeeperProvider({ url: url + chroot }, { ...options, emit() {}, sessionTimeout: 30_000 });
      onTestFinished(() => opened.close());
      return opened;
    };
    const [provider, other] = [open(link.url), open(zookeeper.url)];
    const hold = async (key = name(), from = provider) => {
      const claim = from.claim(requestFor(key));
      return { key, claim, token: await claim.tryAcquire(deadlineIn(30_000)) };
    };
    /** The first key of a burst counts as a lone call. */
    const holdInBurst = async (key = name()) => (await Promise.all([hold(), hold(key)]))[1];
    const startStreak = async () => {
      for (let count = 0; count < 40; count++) await hold();
    };
    await startStreak();
    const transactions = vi.spyOn(Session.prototype, "createWithContainer");
    const hasNode = async (key: string) => (await zookeeper.tree.paths(chroot)).includes(`${chroot}/${key}`);
    return { chroot, link, other, hold, holdInBurst, startStreak, transactions, hasNode };
  }

  test("a concurrent new key takes one request to acquire and one to release, and leaves no node", async () => {
    const { holdInBurst, transactions, hasNode } = await setUp();
    const spies = (["create", "getChildren", "exists", "delete"] as const).map((each) =>
      vi.spyOn(Session.prototype, each),
    );
    const { key, claim } = await holdInBurst();
    await claim.release();
    await until(async () => !(await hasNode(key)));
    expect(transactions).toHaveBeenCalledOnce();
    expect(spies.map(({ mock }) => mock.calls.filter(([path]) => path.includes(key)).length)).toEqual([0, 0, 0, 1]);
  });

  test("another process sees its token, waits for it, and gets a larger one", async () => {
    const { other, hold, holdInBurst } = await setUp();
    const { key, claim, token = 0n } = await holdInBurst();
    expect((await other.inspect(key)).holders).toMatchObject([{ fencingToken: token }]);
    const waiter = await hold(key, other);
    expect(waiter.token).toBeUndefined();
    await claim.release();
    expect(await acquireClaim(waiter.claim)).toBeGreaterThan(token);
  });

  test("a lone call and a reused key do not risk a round trip", async () => {
    const { hold, holdInBurst, transactions } = await setUp();
    await holdInBurst((await hold()).key);
    expect(transactions).not.toHaveBeenCalled();
  });

  test("a key of another process is refused, and the next guess needs a longer streak", async () => {
    const { other, hold, holdInBurst, startStreak, transactions } = await setUp();
    const { key } = await hold(name(), other);
    expect((await holdInBurst(key)).token).toBeUndefined();
    await startStreak();
    await holdInBurst();
    expect(transactions).toHaveBeenCalledOnce();
  });

  test.each([{ order: "none" }, { curator: "kazoo" }])("%j still creates its nodes one by one", async (options) => {
    const { holdInBurst, transactions } = await setUp(options);
    await holdInBurst();
    expect(transactions).not.toHaveBeenCalled();
  });

  test("a claim whose reply is lost finds its node instead of waiting behind it", async () => {
    const { link, other, holdInBurst, transactions } = await setUp();
    const key = name();
    void link.cutAnswer(new RegExp(key));
    const { token } = await holdInBurst(key);
    expect(transactions.mock.settledResults).toMatchObject([{ type: "rejected" }]);
    expect(await other.inspect(key)).toMatchObject({ holders: [{ fencingToken: token }], waiters: [] });
  });

  test("the shared sweep spares a persistent node that has replaced a container", async () => {
    const { chroot, other, holdInBurst, hasNode } = await setUp();
    const [replaced, plain] = [await holdInBurst(), await holdInBurst()];
    const session = await openSession(Number(new URL(zookeeper.url).port), { timeoutMs: 30_000 });
    await other.forceRelease(replaced.key);
    await session.delete(`${chroot}/${replaced.key}`, -1);
    await zookeeper.tree.create(`${chroot}/${replaced.key}`, "");
    await Promise.all([replaced.claim.release(), plain.claim.release()]);
    await until(async () => !(await hasNode(plain.key)));
    expect(await hasNode(replaced.key)).toBe(true);
  });
});
