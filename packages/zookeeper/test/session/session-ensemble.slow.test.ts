import { isSelected, type StartedZooKeeper, startZooKeeperEnsemble, type ZooKeeperEnsemble } from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { Session } from "../../src/client/session.js";
import { bytes, name, opener } from "./open-session.js";

const open = opener((close) => onTestFinished(close));

describe.runIf(isSelected("zookeeper"))("a session with an ensemble", () => {
  let ensemble: ZooKeeperEnsemble;
  // A partitioned follower keeps serving for this many ticks of 100 ms.
  beforeAll(async () => void (ensemble = await startZooKeeperEnsemble(3, { syncLimit: "60" })), 60_000);
  afterAll(() => ensemble?.stop());

  /** Creates a node and keeps checking it. */
  async function kept(session: Session): Promise<string> {
    const path = name();
    await session.create(path, bytes(""), { kind: "ephemeral" });
    session.keepChecking(path, () => {});
    return path;
  }

  test("a session's guarantee ends before the leader expires it, even while a partitioned server still replies", async () => {
    const [leader, [follower]] = [await ensemble.leader(), await ensemble.followers()];
    if (follower === undefined) throw new Error("no follower");
    for (let round = 0; round < 4; round++) {
      const tickTime = round % 2 === 0 ? undefined : 100;
      const session = await open(follower.port, { timeoutMs: 1_000, tickTime });
      // This session sends nothing through the leader, so it keeps getting replies.
      const observer = await open(follower.port, { timeoutMs: 10_000 });
      const path = await kept(session);
      const elsewhere = await open(leader.port, { timeoutMs: 10_000 });
      await observer.sync("/");
      await elsewhere.sync("/");
      await sleep(300 + round * 37);
      expect(await elsewhere.exists(path)).toBeDefined();
      ensemble.between(leader, follower).freeze();
      onTestFinished(() => ensemble.between(leader, follower).heal());
      let stillThere = performance.now();
      let answered = 0;
      const asking = setInterval(() => {
        observer.exists(path).then(
          (stat) => stat && (answered = performance.now()),
          () => {},
        );
      }, 10);
      for (let asked = stillThere; (await elsewhere.exists(path)) !== undefined; asked = performance.now()) {
        stillThere = asked;
        await sleep(2);
      }
      const gone = performance.now();
      // The test proves nothing unless the follower is still replying, which it does for six seconds.
      await until(() => answered > gone, 5_000);
      clearInterval(asking);
      expect(session.certainUntil()).toBeLessThan(gone);
      // The guarantee must not end immediately either.
      expect(session.certainUntil()).toBeGreaterThan(stillThere - 1_000);
      ensemble.between(leader, follower).heal();
      await until(() => session.lost.aborted, 10_000);
      await ensemble.settle();
    }
  });

  test("a connect response from a leader without a quorum proves nothing: the session's guarantee ends before the others expire it", async () => {
    const leader = await ensemble.leader();
    const [other] = await ensemble.followers();
    if (other === undefined) throw new Error("no follower");
    const [toLeader, toOther] = [await leader.link(), await other.link()];
    onTestFinished(async () => void (await Promise.all([toLeader.close(), toOther.close()])));
    toLeader.cut();
    const session = await open([toLeader.port, toOther.port], { timeoutMs: 3_000 });
    const path = await kept(session);
    ensemble.depose(leader);
    onTestFinished(() => ensemble.around(leader).heal());
    toOther.cut();
    await until(async () => (await ensemble.leader()) !== leader, 5_000);
    const elsewhere = await open(other.port, { timeoutMs: 10_000 });
    // A third of a session timeout after the election, only the old leader is reachable.
    await sleep(1_000);
    expect(await elsewhere.exists(path)).toBeDefined();
    toLeader.heal();
    while ((await elsewhere.exists(path)) !== undefined) await sleep(2);
    const gone = performance.now();
    expect(await leader.role()).toBe("leader");
    expect(session.certainUntil()).toBeLessThan(gone);
    ensemble.around(leader).heal();
    await ensemble.settle();
  });

  test("a session fails over when its server is partitioned from the leader, and stays guaranteed throughout", async () => {
    const session = await withFollower();
    const path = await kept(session);
    const around = ensemble.around(await serverOf(session));
    around.freeze();
    onTestFinished(() => around.heal());
    let least = Number.POSITIVE_INFINITY;
    for (const end = performance.now() + 4_000; performance.now() < end; await sleep(10)) {
      least = Math.min(least, session.certainUntil() - performance.now());
    }
    around.heal();
    expect(least).toBeGreaterThan(0);
    expect(await session.exists(path)).toMatchObject({ ephemeralOwner: session.id });
    await ensemble.settle();
  });

  /** Opens a session that knows all servers and is connected to a follower. */
  async function withFollower(): Promise<Session> {
    const ports = ensemble.nodes.map(({ port }) => port);
    for (;;) {
      const session = await open(ports, { timeoutMs: 3_000 });
      if ((await (await serverOf(session)).role()) === "follower") return session;
      await session.close();
    }
  }

  async function serverOf(session: Session): Promise<StartedZooKeeper> {
    const id = `0x${BigInt.asUintN(64, session.id).toString(16)}`;
    for (const node of ensemble.nodes) if ((await node.say("cons")).includes(id)) return node;
    throw new Error("nobody serves the session");
  }

  test("a session survives the death of the leader, with its nodes", async () => {
    const ports = ensemble.nodes.map(({ port }) => port);
    const session = await open(ports, { timeoutMs: 10_000 });
    const path = await kept(session);
    const leader = await ensemble.leader();
    await leader.server.kill();
    await ensemble.settle(ensemble.nodes.filter((node) => node !== leader));
    await session.ready(performance.now() + 8_000);
    await until(
      async () =>
        await session.checkNode(path).then(
          () => true,
          () => false,
        ),
      5_000,
    );
    expect(await session.exists(path)).toMatchObject({ ephemeralOwner: session.id });
    await leader.server.restart({ keepData: true });
  });
});
