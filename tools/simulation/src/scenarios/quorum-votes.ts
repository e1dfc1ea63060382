import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { holdsOfOwner } from "../world/monitor.js";
import { checkedRelease, type Scenario } from "../world/scenario.js";

const ttl = 1_000;
/** Slower members have joined by then, and no renewal has added any. */
const settleMs = 30;

/**
 * Members reply one after the other, with the proposed token or their own. All of them join the hold, and issue
 * only larger tokens from then on.
 */
export const quorumVotes: Scenario = async (simulation) => {
  const { random, linkFaults, monitor } = simulation;
  const backend = startBackend(simulation, "quorum", { tokens: "clock", memberTimeout: ttl });
  linkFaults.add((_, operation) => (operation === "release" ? { requestDelayMs: random.next() * 20 } : undefined));

  await simulation.runClients(backend, 1, { ttl }, async (client) => {
    const { locks, name: owner } = client;
    for (let round = 0; round < 10; round++) {
      const lock = await locks.acquire("key");
      const { key, fencingToken } = lock;
      const leave = monitor.enter({ holder: client, lock, owner, limit: 1 });
      const storing = backend.servers.filter((server) => server.lastTokenOf(key) >= fencingToken);
      if (storing.length < client.needed) simulation.fail("tokens", "no majority has stored the token", key);
      await sleep(settleMs);
      for (const server of backend.servers) {
        const { name } = server.machine;
        if (holdsOfOwner(server, key, owner).length === 0) simulation.fail("outcome", `${name} has not joined`, key);
        if (server.lastTokenOf(key) < fencingToken) simulation.fail("tokens", `${name} stays without a raise`, key);
      }
      leave();
      await checkedRelease(simulation, client, lock, owner);
      await sleep(settleMs);
    }

    const replyDelayMs = random.between(0.9, 0.97) * ttl;
    linkFaults.add((_, operation) => (operation === "acquire" ? { replyDelayMs } : undefined));
    const late = await locks.tryAcquire("key");
    if (late !== undefined) simulation.fail("slow link", "a vote counts although its leases are nearly over", "key");
    linkFaults.clear();
  });
};
