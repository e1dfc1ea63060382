import { setImmediate } from "node:timers/promises";
import { isSelected, openZooKeeper } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, requestFor, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { Session } from "../../src/client/session.js";
import { zookeeperProvider } from "../../src/zookeeper-provider.js";

describe.runIf(isSelected("zookeeper"))("the listings of readers and permits", async () => {
  const zookeeper = await openZooKeeper();
  afterAll(() => zookeeper.stop());

  /** Opens a provider that has used the key before. It comes from the source, so that a spy sees its requests. */
  async function open(url = zookeeper.url) {
    const chroot = `/${name()}`;
    // An empty container could be removed at any time, and creating it again would take further listings.
    await zookeeper.tree.create(`${chroot}/k`);
    const provider = zookeeperProvider({ url: url + chroot }, { emit() {}, sessionTimeout: 30_000 });
    onTestFinished(() => provider.close());
    const first = provider.claim(requestFor("k"));
    await acquireClaim(first);
    await first.release();
    const listings = vi.spyOn(Session.prototype, "getChildren");
    onTestFinished(() => listings.mockRestore());
    const claims = (count: number, kind: object) =>
      Array.from({ length: count }, () => provider.claim(requestFor("k", { id: name(), join: true, ...kind })));
    return { provider, listings, claims };
  }

  /** Starts `count` readers whose listing gets no reply yet, and then ten more, each in a tick of its own. */
  async function trickleBehind(count: number) {
    const link = await zookeeper.link();
    onTestFinished(() => link.close());
    const { provider, claims, listings } = await open(link.url);
    const creations = vi.spyOn(Session.prototype, "create");
    onTestFinished(() => creations.mockRestore());
    link.freeze();
    const tokens = claims(count, { mode: "shared" }).map((claim) => claim.tryAcquire(deadlineIn()));
    await until(() => listings.mock.calls.length === 1);
    for (const claim of claims(10, { mode: "shared" })) {
      tokens.push(claim.tryAcquire(deadlineIn()));
      await setImmediate();
    }
    expect(creations).toHaveBeenCalledTimes(count + 10);
    return { provider, link, listings, tokens: Promise.all(tokens) };
  }

  test("readers that arrive one by one behind a burst share the next one", async () => {
    const { link, listings, tokens } = await trickleBehind(40);
    link.heal();
    expect(new Set(await tokens).difference(new Set([undefined])).size).toBe(50);
    expect(listings).toHaveBeenCalledTimes(2);
  });

  test("readers behind a burst get one node each, also if the burst's listing fails", async () => {
    const { provider, link, tokens } = await trickleBehind(40);
    link.cut();
    link.heal();
    expect(await tokens).not.toContain(undefined);
    expect((await provider.inspect("k")).holders).toHaveLength(50);
  });

  test("a few readers do not wait for each other's", async () => {
    const { link, listings, tokens } = await trickleBehind(5);
    expect(listings).toHaveBeenCalledTimes(11);
    link.heal();
    expect(await tokens).not.toContain(undefined);
  });

  test.each([
    { kind: { mode: "shared" }, holders: 20 },
    { kind: { limit: 5, join: false }, holders: 5 },
  ])("a burst of $kind shares one", async ({ kind, holders }) => {
    const { claims, listings } = await open();
    const tokens = await Promise.all(claims(20, kind).map((claim) => claim.tryAcquire(deadlineIn())));
    expect(new Set(tokens.filter((token) => token !== undefined)).size).toBe(holders);
    expect(listings).toHaveBeenCalledTimes(1);
  });

  test("a burst of permits that must wait also shares the one after its watches", async () => {
    const { claims, listings } = await open();
    const reads = vi.spyOn(Session.prototype, "getData");
    onTestFinished(() => reads.mockRestore());
    const tokens = await Promise.all(claims(20, { limit: 5 }).map((claim) => claim.tryAcquire(deadlineIn())));
    expect(tokens.filter((token) => token !== undefined)).toHaveLength(5);
    // The second listing is the first waiter's watch on all children.
    expect(listings.mock.calls.map(([, watch]) => watch !== undefined)).toEqual([false, true, false]);
    const watches = reads.mock.invocationCallOrder.filter((_, index) => reads.mock.calls[index]![0].includes("/_c_"));
    expect(watches).toHaveLength(14);
    expect(listings.mock.invocationCallOrder[2]).toBeGreaterThan(Math.max(...watches));
  });

  test("a reader does not share a listing that was sent before its node was created", async () => {
    const { claims, listings } = await open();
    const [early, late] = claims(2, { mode: "shared" });
    const first = early!.tryAcquire(deadlineIn());
    while (listings.mock.calls.length === 0) await new Promise((resolve) => process.nextTick(resolve));
    const tokens = await Promise.all([first, late!.tryAcquire(deadlineIn())]);
    expect(tokens).toEqual([expect.any(BigInt), expect.any(BigInt)]);
    expect(listings).toHaveBeenCalledTimes(2);
  });

  test("the readers that one release wakes share one, and check their nodes after it", async () => {
    const { provider, claims, listings } = await open();
    const [writer, readers] = [claims(1, {})[0]!, claims(20, { mode: "shared" })];
    await acquireClaim(writer);
    await Promise.all(readers.map((reader) => reader.tryAcquire(deadlineIn())));
    const reads = vi.spyOn(Session.prototype, "exists");
    onTestFinished(() => reads.mockRestore());
    listings.mockClear();
    const woken = readers.map(async (reader) => {
      await reader.waitTurn!(new AbortController().signal);
      return reader.tryAcquire(deadlineIn());
    });
    await writer.release();
    expect(await Promise.all(woken)).not.toContain(undefined);
    expect(listings).toHaveBeenCalledTimes(1);
    const firstCheck = reads.mock.calls.findIndex(([path]) => path.includes("__READ__"));
    expect(reads.mock.invocationCallOrder[firstCheck]).toBeGreaterThan(listings.mock.invocationCallOrder[0]!);
    expect((await provider.inspect("k")).holders).toHaveLength(20);
  });
});
