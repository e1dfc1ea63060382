import { isSelected, startZooKeeper } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../open-provider.js";

/**
 * Pins the node layout that dlock shares with its other releases and with Curator. See LAYOUT.md before changing it.
 */
describe.runIf(isSelected("zookeeper"))("layout", async () => {
  const zookeeper = await startZooKeeper();
  const { tree } = zookeeper;
  afterAll(() => zookeeper.stop());
  const open = opener((close) => onTestFinished(close));

  const guid = "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}";
  const below = async (parent: string) =>
    (await tree.paths()).filter((path) => path.startsWith(`${parent}/`)).map((path) => path.slice(parent.length + 1));

  test("a hold is one sequential node that contains the owner label", async () => {
    const { claim } = open(`${zookeeper.url}/app/locks`);
    const key = `a/b ${name()}`;
    const parent = `/app/locks/${key.replace("/", "%2F")}`;
    const token = await acquireClaim(claim(key, { owner: "the läbel" }));
    await claim(key, { owner: "waits" }).tryAcquire(deadlineIn());
    const [holder = "", waiter = "", ...others] = await below(parent);
    const [first, second] = [holder, waiter].toSorted((one, other) => (one.slice(-10) < other.slice(-10) ? -1 : 1));
    expect(others).toEqual([]);
    expect(first).toMatch(new RegExp(`^_c_${guid}-lock-0000000000$`));
    expect(second).toMatch(new RegExp(`^_c_${guid}-lock-0000000001$`));
    expect(await tree.data(`${parent}/${first}`)).toBe("the läbel");
    expect(await tree.data(`${parent}/${second}`)).toBe("waits");
    expect(await tree.data(parent)).toBe("");
    // The offset, chosen such that the first token was the time in µs.
    const offset = BigInt(await tree.data("/app/locks/%offset"));
    expect(token).toBeGreaterThan(offset);
    expect(Math.abs(Number(token / 1_000n) - Date.now())).toBeLessThan(30_000);
  });

  test("with order: none, a hold is the sole node, which contains its guid and the owner label", async () => {
    const { claim } = open(zookeeper.url, { order: "none" });
    const key = name();
    await acquireClaim(claim(key, { owner: "the läbel" }));
    await claim(key).tryAcquire(deadlineIn());
    expect(await below(`/${key}`)).toEqual(["lock-"]);
    expect(await tree.data(`/${key}/lock-`)).toMatch(new RegExp(`^${guid} the läbel$`));
  });

  test("readers, permits and writers have their kind in the name, a permit with its limit", async () => {
    const { claim } = open(zookeeper.url);
    const { claim: writer } = open(zookeeper.url, { curator: "read-write" });
    const [read, limited] = [name(), name()];
    await acquireClaim(claim(read, { mode: "shared", owner: "reads" }));
    await writer(read).tryAcquire(deadlineIn());
    await acquireClaim(claim(limited, { limit: 12, owner: "has a permit" }));
    const [one = "", other = "", ...others] = (await below(`/${read}`)).toSorted((a, b) =>
      a.slice(-10) < b.slice(-10) ? -1 : 1,
    );
    expect(others).toEqual([]);
    expect(one).toMatch(new RegExp(`^_c_${guid}-__READ__0000000000$`));
    expect(other).toMatch(new RegExp(`^_c_${guid}-__WRIT__0000000001$`));
    expect(await tree.data(`/${read}/${one}`)).toBe("reads");
    const [permit = "", ...more] = await below(`/${limited}`);
    expect(more).toEqual([]);
    expect(permit).toMatch(new RegExp(`^_c_${guid}-limit-12-lock-0000000000$`));
    expect(await tree.data(`/${limited}/${permit}`)).toBe("has a permit");
  });

  test("a downgraded hold is a reader with the same number, whose name contains the original czxid", async () => {
    const { claim, provider } = open(zookeeper.url);
    const key = name();
    const mine = claim(key, { owner: "the label" });
    const token = await acquireClaim(mine);
    await claim(key).tryAcquire(deadlineIn());
    const [writer = ""] = (await below(`/${key}`)).filter((child) => child.endsWith("0"));
    await mine.downgrade?.();
    const czxid = token - BigInt(await tree.data("/%offset"));
    const [reader = ""] = (await below(`/${key}`)).filter((child) => child.endsWith("0"));
    expect(reader).toBe(writer.replace("-lock-", `-${czxid}-__READ__`));
    expect(await tree.data(`/${key}/${reader}`)).toBe("the label");
    expect((await provider.inspect(key)).holders).toEqual([
      { owner: "the label", mode: "shared", fencingToken: token, since: expect.any(Number) },
    ]);
  });

  test("for kazoo, writers, readers and downgraded holds have its markers, and the lock node stays", async () => {
    const { claim, provider, notices } = open(zookeeper.url, { curator: "kazoo" });
    const [key, reaped] = [name(), name()];
    const [writer, reader] = [claim(key), claim(key, { mode: "shared" })];
    const token = await acquireClaim(writer);
    await reader.tryAcquire(deadlineIn());
    const ends = async () => (await below(`/${key}`)).map((node) => node.replace(/^.*-/, "")).toSorted();
    expect(await ends()).toEqual(["__lock__0000000000", "__rlock__0000000001"]);
    await writer.downgrade?.();
    expect(await ends()).toEqual(["__rlock__0000000000", "__rlock__0000000001"]);
    expect((await provider.inspect(key)).holders[0]?.fencingToken).toBe(token);
    const other = open(zookeeper.url).claim(reaped);
    await acquireClaim(other);
    for (const one of [writer, reader, other]) await one.release();
    await expect.poll(() => tree.paths()).not.toContain(`/${reaped}`);
    expect(await tree.paths()).toContain(`/${key}`);
    expect(notices).toEqual([]);
  });

  test.each([
    ["mutex", "0f__lock__", "kazoo"],
    ["mutex", "0f__rlock__", "kazoo"],
    ["mutex", "_c_0f-__WRIT__", "read-write"],
    ["kazoo", "_c_0f-lock-", "mutex"],
    ["kazoo", "_c_0f-__READ__", "read-write"],
    ["mutex", "_c_0f-lock-", undefined],
    ["mutex", "_c_0f-__READ__", undefined],
    ["kazoo", "0f__rlock__", undefined],
  ] as const)("with curator %s, a node %s causes a warning that names: %s", async (curator, node, other) => {
    const { claim, notices } = open(zookeeper.url, { curator });
    const key = name();
    await tree.create(`/${key}/${node}0000000000`, "");
    expect(await claim(key, { join: false }).tryAcquire(deadlineIn())).toBeUndefined();
    const named = notices.map(({ code, message }) => [code, /curator: "(.+?)"/.exec(message)?.[1]]);
    expect(named).toEqual(other === undefined ? [] : [["MIXED_NODE_NAMES", other]]);
  });

  test("nodes and offsets that other clients wrote are understood", async () => {
    const { claim, provider } = open(`${zookeeper.url}/others`);
    await tree.create("/others/%offset", "1000000000000000");
    // Two Curator clients, one of them with the read-write lock, a kazoo client, and an unrelated node.
    const nodes = ["_c_0f-lock-0000000001", "_c_0f-__WRIT__0000000000", "0f__lock__0000000002", "lock-", "config"];
    for (const node of nodes) await tree.create(`/others/a/${node}`, `of ${node}`);
    const waiter = claim("a", { owner: "ours" });
    expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    const { holders, waiters } = await provider.inspect("a");
    expect([...holders, ...waiters].map(({ owner }) => owner)).toEqual([
      "of lock-",
      "of _c_0f-__WRIT__0000000000",
      "of _c_0f-lock-0000000001",
      "of 0f__lock__0000000002",
      "ours",
    ]);
    for (const node of nodes) await tree.remove(`/others/a/${node}`);
    const token = await acquireClaim(waiter);
    expect((await provider.inspect("a")).holders).toMatchObject([{ owner: "ours", fencingToken: token }]);
    // A Curator writer that also reads, Curator and kazoo readers, and a writer behind them.
    const pair = ["_c_0f-__WRIT__0000000020", "_c_0f-__READ__0000000020"];
    const group = [...pair, "_c_1f-__READ__0000000021", "0f__rlock__0000000022", "_c_2f-__WRIT__0000000023"];
    for (const node of group) await tree.create(`/others/b/${node}`, node);
    const said = async () => {
      const { holders: holding, waiters: waiting } = await provider.inspect("b");
      return [holding, waiting].map((some) => some.map(({ owner, mode }) => [owner, mode]));
    };
    expect(await said()).toEqual([
      [[group[0], "exclusive"]],
      [
        [group[1], "shared"],
        [group[2], "shared"],
        [group[3], "shared"],
        [group[4], "exclusive"],
      ],
    ]);
    await tree.remove(`/others/b/${group[0]}`);
    expect(await said()).toEqual([
      [
        [group[1], "shared"],
        [group[2], "shared"],
        [group[3], "shared"],
      ],
      [[group[4], "exclusive"]],
    ]);
    expect(token).toBeLessThan(10n ** 15n + 100_000n);
  });
});
