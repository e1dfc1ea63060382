import { setTimeout as sleep } from "node:timers/promises";
import { startZooKeeperEnsemble } from "@dlock/testbed";
import { harmlessClockFaults } from "../../faults/clock-faults.js";
import type { Fault } from "../../faults/fault.js";
import { restored } from "../../faults/zookeeper/restored.js";
import { twoLeaders } from "../../faults/zookeeper/two-leaders.js";
import type { Environment, OpenEnvironment } from "../environment.js";
import { waitUntilServing } from "./wait-until-serving.js";

const [sessionTimeout, tickTime] = [1_000, 100];

/** Returns a setup with an ensemble of `size` servers. */
export function zookeeperEnvironment(name: string, size: number): OpenEnvironment {
  return (workers, clock) => open(name, size, workers, clock);
}

async function open(name: string, size: number, workers: number, clock: boolean): Promise<Environment> {
  const ensemble = await startZooKeeperEnsemble(size, {}, { clock });
  const clientLinks = await Promise.all(Array.from({ length: workers }, () => ensemble.link()));
  const entry = (url: string) => ({ url: `${url}/`, sessionTimeout, tickTime });
  const urlOf = (addresses: readonly { readonly host: string; readonly port: number }[]): string =>
    `zookeeper://${addresses.map(({ host, port }) => `${host}:${port}`).join(",")}`;
  const leaderKilled: Fault = {
    name: "leader-killed",
    pausesSessionExpiry: true,
    async inject() {
      const leader = await ensemble.leader();
      await leader.server.kill();
      return async () => {
        await leader.server.restart({ keepData: true });
        await waitUntilServing(ensemble);
      };
    },
  };
  const leaderPaused: Fault = {
    name: "leader-paused",
    pausesSessionExpiry: true,
    async inject() {
      const leader = await ensemble.leader();
      await leader.server.pause();
      return async () => {
        await leader.server.resume();
        await waitUntilServing(ensemble);
      };
    },
  };
  const followerCut: Fault = {
    name: "follower-cut-off",
    async inject({ random }) {
      const [leader, followers] = [await ensemble.leader(), await ensemble.followers()];
      const between = ensemble.between(leader, random.pick(followers));
      const before = between.touched;
      between.freeze();
      // A partition that is shorter than the session timeout has no effect.
      await sleep(sessionTimeout);
      return async () => {
        between.heal();
        await waitUntilServing(ensemble);
        return between.touched > before;
      };
    },
  };
  const majorityLost: Fault = {
    name: "majority-lost",
    pausesSessionExpiry: true,
    async inject({ random }) {
      const spared = random.pick(ensemble.nodes);
      const lost = ensemble.nodes.filter((node) => node !== spared);
      await Promise.all(lost.map(({ server }) => server.kill()));
      return async () => {
        await Promise.all(lost.map(({ server }) => server.restart({ keepData: true })));
        await waitUntilServing(ensemble);
      };
    },
  };
  // Sessions use the monotonic clock and tokens come from transaction ids, so moving the wall clock must be harmless.
  const leaderClock = async () => {
    const leader = await ensemble.leader();
    return { server: leader.server, readClock: () => leader.tree.clock() };
  };
  const [one] = ensemble.nodes;
  return {
    name,
    entries: clientLinks.map(({ addresses }) => entry(urlOf(addresses))),
    clientLinks,
    directEntry: entry(ensemble.url),
    ttl: sessionTimeout,
    maxRecoveryMs: 8_000,
    deadWaiterDelayMs: sessionTimeout + 200,
    faults: [
      leaderKilled,
      leaderPaused,
      followerCut,
      majorityLost,
      twoLeaders(ensemble, clientLinks),
      restored(ensemble),
      ...(one ? harmlessClockFaults(one.server, leaderClock) : []),
    ],
    settle: () => waitUntilServing(ensemble),
    residue: async () => {
      const leader = await ensemble.leader();
      const nodes = (await leader.tree.paths()).filter((path) => path.split("/").length > 2);
      return [...nodes, ...(await leader.ephemerals()).keys()];
    },
    census: async () => {
      const counters = await Promise.all(ensemble.nodes.map((node) => node.counters()));
      const each = (name: string): readonly number[] => counters.map((nodeCounters) => Number(nodeCounters[name]));
      const connections = each("num_alive_connections").reduce((sum, count) => sum + count);
      if (Number.isNaN(connections)) throw new Error("A ZooKeeper server is not serving requests.");
      return { connections, stored: Math.max(...each("znode_count")) };
    },
    stop: async () => {
      await ensemble.stop();
      await Promise.all(clientLinks.map((link) => link.close()));
    },
  };
}
