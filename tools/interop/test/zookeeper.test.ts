import { isSelected, type StartedZooKeeper, startZooKeeper } from "@dlock/testbed";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { dlock, type Side, start, ttl } from "../src/contender.js";
import { shares, violations } from "../src/history.js";
import { checkPair } from "../src/pair.js";
import { count, handOver } from "../src/scenes.js";

/** Both sides wait in the same queue. */
const fifo = { rest: 0, share: 0.25, wakeUp: 1_000 };
const short = { threads: 2, sections: 50, rest: 0 };
const chroot = "/shop";
let zookeeper: StartedZooKeeper;

/** `kind`: the library, and which of its locks. */
const theirs = (kind: string, node: string): Side => ({
  title: kind,
  language: kind.startsWith("kazoo") ? "python" : "java",
  args: [kind, `127.0.0.1:${zookeeper.port}`, `${chroot}/${node}`],
});
const ours = (key: string, options: object = {}, mode?: string, title?: string) =>
  dlock({ url: zookeeper.url + chroot, sessionTimeout: ttl, ...options }, key, mode, title);

describe.runIf(isSelected("zookeeper"))("libraries that lock in ZooKeeper", () => {
  beforeAll(async () => void (zookeeper = await startZooKeeper()));
  afterAll(() => zookeeper.stop());

  test("Curator's mutex", (context) => checkPair(theirs("curator", "mutex"), ours("mutex"), fifo, context));

  test("Curator's write lock", (context) =>
    checkPair(theirs("curator-write", "paper"), ours("paper", { curator: "read-write" }), fifo, context));

  test("kazoo with extra_lock_patterns", (context) =>
    checkPair(theirs("kazoo-patterns", "patterns"), ours("patterns"), fifo, context));

  test("kazoo with its defaults", (context) =>
    checkPair(theirs("kazoo", "defaults"), ours("defaults", { curator: "kazoo" }), fifo, context));

  test("kazoo with its defaults overlaps with dlock's default names, and dlock warns of it", async (context) => {
    const both = [await start(theirs("kazoo", "mix"), context), await start(ours("mix"), context)];
    expect(violations(await count(both, short))).toContainEqual(expect.stringMatching(/^overlap/));
    expect(both[1]?.warnings).toEqual(["MIXED_NODE_NAMES"]);
  });

  test("a key that must be escaped in a node name maps to the same lock", async (context) => {
    const both = [await start(theirs("curator", "stock%2F42"), context), await start(ours("stock/42"), context)];
    expect(violations(await count(both, short))).toEqual([]);
  });

  // These have the lowest priority: they get the lock only while the queue is empty.
  test("processes of dlock without a queue are excluded too", async (context) => {
    const sides = [theirs("curator", "door"), ours("door"), ours("door", { order: "none" }, undefined, "no queue")];
    const all = [];
    for (const side of sides) all.push(await start(side, context));
    const history = await count(all, { threads: 1, sections: 70, rest: 10 });
    expect(violations(history)).toEqual([]);
    for (const share of shares(history).values()) expect(share).toBeGreaterThan(0);
  });

  test.for([
    { library: "curator", curator: "read-write" },
    { library: "kazoo", curator: "kazoo" },
  ])("readers of $library and dlock hold together, and writers hold alone", async ({ library, curator }, context) => {
    const key = `book-${library}`;
    const reader = await start(theirs(`${library}-read`, key), context);
    const writer = await start(theirs(`${library}-write`, key), context);
    const ourReader = await start(ours(key, { curator }, "shared"), context);
    const ourWriter = await start(ours(key, { curator }), context);
    for (const [one, other] of [
      [reader, ourWriter],
      [writer, ourReader],
    ] as const) {
      expect(violations([...(await handOver(one, other)), ...(await handOver(other, one))])).toEqual([]);
    }
    for (const one of [reader, ourReader]) await one.acquire();
  });

  test("dlock's mutex waits for both sides of Curator's read-write lock", async (context) => {
    const waiter = await start(ours("gate"), context);
    for (const kind of ["curator-read", "curator-write"]) {
      expect(violations(await handOver(await start(theirs(kind, "gate"), context), waiter))).toEqual([]);
    }
  });

  test("no node of a claim is left", async () => {
    const claims = async () => (await zookeeper.tree.paths()).filter((path) => path.split("/").length > 3);
    await expect.poll(claims, { timeout: 15_000 }).toEqual([]);
  });
});
