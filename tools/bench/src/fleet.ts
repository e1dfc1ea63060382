// Counts the requests of a calm fleet of `leadEach`. Each simulated process is one `createLocks` in this process.
//   pnpm --filter bench fleet
import { setTimeout as delay } from "node:timers/promises";
import { aborted } from "node:util";
import { createLocks } from "@dlock/core";
import { leadEach } from "@dlock/core/recipes";
import { printTable } from "./report/print-table.js";
import { startNetwork } from "./servers/network.js";
import { type ServerName, startServer } from "./servers/start-server.js";

const keys = Array.from({ length: 2_000 }, (_, index) => `account-${index}`);
/** The checks of the keys begin one `ttl` after the fleet has formed. */
const settleMs = 30_000;
const measuredSeconds = 60;
/** The listener silences the warning about many `createLocks` in one process. */
const options = { connect: true, on: { warning() {} } };

const table = [["server", "processes", "keys", "tasks started", "requests a second"]];
for (const name of ["redis", "postgres"] as const) {
  for (const processCount of [4, 8]) {
    table.push([name, ...[processCount, keys.length, ...(await measure(name, processCount))].map(String)]);
  }
}
printTable("A calm fleet", table);

async function measure(name: ServerName, processCount: number): Promise<[starts: number, requests: number]> {
  const server = await startServer(name);
  const network = await startNetwork(server.url, 1);
  const fleet = await Promise.all(Array.from({ length: processCount }, () => createLocks(network.url, options)));
  let startCount = 0;
  const calls = fleet.map((locks) =>
    leadEach(locks, "sync", { keys }, (term) => {
      startCount += 1;
      return aborted(term.signal, term);
    }),
  );
  try {
    await delay(settleMs);
    const before = await network.traffic();
    await delay(measuredSeconds * 1_000);
    const after = await network.traffic();
    return [startCount, Math.round((after.requests - before.requests) / measuredSeconds)];
  } finally {
    await Promise.all([...fleet.map((locks) => locks.close()), ...calls]);
    network.stop();
    await server.stop();
  }
}
