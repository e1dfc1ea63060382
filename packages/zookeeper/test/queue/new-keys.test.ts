import { isSelected, startZooKeeper } from "@dlock/testbed";
import { acquireClaim, name, requestFor } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { Session } from "../../src/client/session.js";
import { zookeeperProvider } from "../../src/zookeeper-provider.js";
import { reaping } from "../harness.js";

describe.runIf(isSelected("zookeeper"))("the requests for a free key", async () => {
  const zookeeper = await startZooKeeper(reaping);
  afterAll(() => zookeeper.stop());

  /** Opens a provider whose last key was new. It comes from the source, so that a spy sees its requests. */
  async function open() {
    const provider = zookeeperProvider({ url: `${zookeeper.url}/` }, { emit() {}, sessionTimeout: 30_000 });
    onTestFinished(() => provider.close());
    const lock = (key: string) => acquireClaim(provider.claim(requestFor(key, { mode: "shared" })));
    await lock(name());
    return lock;
  }

  /** Lists the kinds of the nodes that `work` tries to create, grouped by round trip. */
  async function createsIn(work: () => Promise<unknown>): Promise<string[][]> {
    const roundTrips: string[][] = [];
    let hasReply = true;
    // oxlint-disable-next-line typescript/unbound-method
    const { create } = Session.prototype;
    const spy = vi.spyOn(Session.prototype, "create").mockImplementation(function (this: Session, path, data, options) {
      if (hasReply) roundTrips.push([]);
      hasReply = false;
      roundTrips.at(-1)?.push(options.kind);
      return create.call(this, path, data, options).finally(() => {
        hasReply = true;
      });
    });
    await work().finally(() => spy.mockRestore());
    return roundTrips;
  }

  test("a new key that follows another takes one round trip", async () => {
    const lock = await open();
    expect(await createsIn(() => lock(name()))).toEqual([["container", "ephemeral-sequential"]]);
  });

  test("a key whose container this provider has created needs only the claim's node", async () => {
    const [lock, key] = [await open(), name()];
    await lock(key);
    expect(await createsIn(() => lock(key))).toEqual([["ephemeral-sequential"]]);
  });

  test("a key of another process takes one round trip, and only its first lock sends a needless request", async () => {
    const [lock, lockElsewhere, key] = [await open(), await open(), name()];
    await lockElsewhere(key);
    expect(await createsIn(() => lock(key))).toEqual([["container", "ephemeral-sequential"]]);
    expect(await createsIn(() => lock(key))).toEqual([["ephemeral-sequential"]]);
  });
});
