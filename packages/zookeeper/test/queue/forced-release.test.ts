import { createLocks } from "@dlock/core";
import { isSelected, openZooKeeper } from "@dlock/testbed";
import { acquireClaim, name, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { ZooKeeperError } from "../../src/client/protocol/zookeeper-error.js";
import { QueueInspector } from "../../src/lock/queue/queue-inspector.js";
import { opener } from "../open-provider.js";

describe.runIf(isSelected("zookeeper"))("a forced release while the offset of the tokens grows", async () => {
  const zookeeper = await openZooKeeper();
  afterAll(() => zookeeper.stop());
  const open = opener((close) => onTestFinished(close));

  async function held() {
    const [key, url] = [name(), `${zookeeper.url}/${name()}`];
    const { claim } = open(url, { sessionTimeout: 20_000 });
    const [holder, other] = [claim(key, { id: "1" }), claim(name(), { id: "2" })];
    const fencingToken = await acquireClaim(holder);
    const floor = (await acquireClaim(other)) + 1_000_000n;
    const { provider } = open(url, { sessionTimeout: 20_000 });
    const operator = await createLocks(provider);
    return { key, holder, fencingToken, provider, operator, raise: () => other.raise(floor) };
  }

  test("waits for the holder that it has found", async () => {
    const { key, holder, fencingToken, provider, operator, raise } = await held();
    const inspect = provider.inspect.bind(provider);
    const inspectSpy = vi.spyOn(provider, "inspect").mockImplementationOnce(async (...args) => {
      const status = await inspect(...args);
      await raise();
      return status;
    });
    let hasEnded = false;
    const forced = operator.forceRelease(key, { fencingToken }).finally(() => (hasEnded = true));
    await until(() => hasEnded || inspectSpy.mock.calls.length > 2);
    expect(hasEnded).toBe(false);
    expect(await holder.renew(20_000)).toBe(false);
    await holder.release();
    // A bare claim does not confirm the revocation, because core does that.
    expect(await forced).toMatchObject({ ended: [{ fencingToken }], certain: false });
  });

  test("ends a hold by the token that inspect has shown, and the holder confirms it", async () => {
    const url = `${zookeeper.url}/${name()}`;
    const [here, there] = [open(url, { sessionTimeout: 20_000 }), open(url, { sessionTimeout: 20_000 })];
    const [holder, operator] = [await createLocks(here.provider), await createLocks(there.provider)];
    const [lock, other] = [await holder.acquire("k"), here.claim("other")];
    lock.signal.addEventListener("abort", () => void lock.release());
    const floor = await acquireClaim(other);
    await other.raise(floor + 1_000_000n);
    const { fencingToken } = (await operator.inspect("k")).holders[0]!;
    expect(fencingToken).toBeGreaterThan(lock.fencingToken);
    // The holder can confirm the revocation only with a token that it has also seen.
    await holder.inspect("k");
    await other.raise(floor + 2_000_000n);
    const forced = operator.forceRelease("k", { fencingToken });
    await until(() =>
      lock.extend().then(
        () => false,
        () => true,
      ),
    );
    expect(await forced).toMatchObject({ ended: [{ fencingToken }], certain: true });
  });

  test("ends a hold by the token that it had before the offset existed, although inspect shows a real one", async () => {
    const chroot = `/${name()}`;
    await zookeeper.tree.create(`${chroot}/k/_c_${crypto.randomUUID()}-lock-0000000000`, "first");
    const operator = await createLocks(open(zookeeper.url + chroot).provider);
    const shownToken = async () => (await operator.inspect("k")).holders[0]?.fencingToken;
    const fencingToken = (await shownToken())!;
    await operator.withLock("other", () => {});
    expect(await shownToken()).toBeGreaterThan(10n ** 15n);
    expect(await operator.forceRelease("k", { fencingToken, grace: 0 })).toMatchObject({ ended: [{ fencingToken }] });
    expect(await shownToken()).toBeUndefined();
  });

  test("is uncertain if the token may belong to a holder for which inspect shows a larger token", async () => {
    const { key, fencingToken, operator, raise } = await held();
    await raise();
    expect(await operator.forceRelease(key, { fencingToken })).toEqual({ ended: [], certain: false });
    const { ended } = await operator.forceRelease(key, { any: true, grace: 0 });
    expect(ended).toHaveLength(1);
    expect(await operator.forceRelease(key, { fencingToken })).toEqual({ ended: [], certain: true });
  });
});

test("a holder that downgrades while its queue is read is still a holder", async () => {
  const guid = crypto.randomUUID();
  const [before, after] = [`_c_${guid}-lock-0000000001`, `_c_${guid}-7-__READ__0000000001`];
  const session = {
    sync: async () => {},
    getChildren: vi
      .fn()
      .mockResolvedValueOnce({ children: [before] })
      .mockResolvedValue({ children: [after] }),
    getData: async (path: string) => {
      if (!path.endsWith(after)) throw new ZooKeeperError("NO_NODE", path, { noEffect: true });
      return { data: Buffer.from("owner"), stat: { czxid: 9n, ephemeralOwner: 1n } };
    },
  };
  const offset = { node: { cached: () => undefined, read: async () => undefined } };
  const { holders } = await new QueueInspector(offset as never).inspect(session as never, "/k", { holdersOnly: true });
  expect(holders).toMatchObject([{ owner: "owner", mode: "shared", fencingToken: 7n }]);
});
