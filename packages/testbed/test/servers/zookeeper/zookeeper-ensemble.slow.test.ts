import { isSelected, startZooKeeperEnsemble } from "@dlock/testbed";
import type { ZooKeeperEnsemble } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";

describe.runIf(isSelected("zookeeper"))("a ZooKeeper ensemble", () => {
  let ensemble: ZooKeeperEnsemble;
  beforeAll(async () => {
    ensemble = await startZooKeeperEnsemble();
  });
  afterAll(() => ensemble.stop());

  const roles = async () => (await Promise.all(ensemble.nodes.map((node) => node.role()))).toSorted();

  it("has one leader, whom the others follow, and one tree", async () => {
    expect(ensemble.url).toMatch(/^zookeeper:\/\/(127\.0\.0\.1:\d+,?){3}$/);
    expect(await roles()).toEqual(["follower", "follower", "leader"]);
    const [one, other] = await ensemble.followers();
    await one?.tree.create("/a");
    expect(await other?.tree.paths()).toEqual(["/a"]);
  });

  it("settles although the leader fails to report its counters once", async () => {
    const counters = vi.spyOn(await ensemble.leader(), "counters").mockRejectedValueOnce(new Error("no reply"));
    onTestFinished(() => counters.mockRestore());
    await ensemble.settle();
    expect(counters.mock.calls.length).toBeGreaterThan(1);
  });

  it("elects a new leader when the leader is killed, and the old one rejoins as a follower", async () => {
    const leader = await ensemble.leader();
    await leader.server.kill();
    const next = await ensemble.leader();
    expect(next).not.toBe(leader);
    await ensemble.settle(ensemble.nodes.filter((node) => node !== leader));
    expect(await roles()).toEqual(["follower", "leader", "none"]);
    await leader.server.restart({ keepData: true });
    await ensemble.settle();
    expect(await ensemble.leader()).toBe(next);
    expect(await leader.tree.paths()).toEqual(["/a"]);
  });

  it("has a partitioned follower serve reads for a while, and then stop serving", async () => {
    const leader = await ensemble.leader();
    const [cut, other] = await ensemble.followers();
    if (!cut || !other) throw new Error("there are two");
    ensemble.between(leader, cut).freeze();
    await other.tree.create("/unknown to the cut one");
    expect(await cut.role()).toBe("follower");
    await expect.poll(() => cut.role()).toBe("none");
    // The other neighbour still reaches a leader, and starts no election with this one.
    await sleep(1_000);
    expect([await leader.role(), await other.role(), await cut.role()]).toEqual(["leader", "follower", "none"]);
    ensemble.between(leader, cut).heal();
    await ensemble.settle();
    expect(await cut.tree.paths()).toEqual(["/a", "/unknown to the cut one"]);
  });

  it("replaces a partitioned leader, which rejoins as a follower", async () => {
    const leader = await ensemble.leader();
    ensemble.around(leader).cut();
    await expect.poll(() => ensemble.leader()).not.toBe(leader);
    await expect.poll(() => leader.role()).toBe("none");
    ensemble.around(leader).heal();
    await ensemble.settle();
    expect(await leader.role()).toBe("follower");
  });

  it("stops serving without a majority, and resumes when it returns", async () => {
    const followers = await ensemble.followers();
    await Promise.all(followers.map((node) => node.server.kill()));
    await expect.poll(roles).toEqual(["none", "none", "none"]);
    await Promise.all(followers.map((node) => node.server.restart({ keepData: true })));
    await ensemble.settle();
    expect(await roles()).toEqual(["follower", "follower", "leader"]);
  });

  it("can inject faults for one client only", async () => {
    const links = await ensemble.link();
    expect(links.addresses).toHaveLength(3);
    links.cut();
    await ensemble.settle();
    expect(await ensemble.nodes[0]?.tree.paths()).toContain("/a");
    await links.close();
  });
});
