import { isSelected, openZooKeeper } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { Session } from "../../src/client/session.js";
import { zookeeperProvider } from "../../src/zookeeper-provider.js";

describe.runIf(isSelected("zookeeper"))("the listings of readers and permits", async () => {
  const zookeeper = await openZooKeeper();
  afterAll(() => zookeeper.stop());

  /** Opens a provider that has used the key before. It comes from the source, so that a spy sees its requests. */
  async function open() {
    const provider = zookeeperProvider({ url: `${zookeeper.url}/${name()}` }, { emit() {}, sessionTimeout: 30_000 });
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

  test.each([
    { kind: { mode: "shared" }, holders: 20 },
    { kind: { limit: 5, join: false }, holders: 5 },
  ])("a burst of $kind shares one", async ({ kind, holders }) => {
    const { claims, listings } = await open();
    const tokens = await Promise.all(claims(20, kind).map((claim) => claim.tryAcquire(deadlineIn())));
    expect(new Set(tokens.filter((token) => token !== undefined)).size).toBe(holders);
    expect(listings).toHaveBeenCalledTimes(1);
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
