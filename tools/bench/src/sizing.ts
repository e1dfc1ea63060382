// Measures the load that a fleet puts on its server. Each simulated process is one `createLocks` in this process.
//   pnpm --filter bench sizing [--only redis] [--write]
import { readdirSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { createLocks, type Lock, type Locks } from "@dlock/core";
import { writePage } from "./report/page.js";
import { printTable } from "./report/print-table.js";
import { writeResult, writeTable } from "./report/results.js";
import { checkFilter, isSelected, readSettings } from "./run/settings.js";
import { describeRun } from "./run/versions.js";
import { childrenCpu } from "./servers/child-usage.js";
import { type BenchServer, type ServerName, startServer } from "./servers/start-server.js";

type Fleet = readonly [processes: number, held: number];

/** The interval between renewals at the default ttl. */
const renewalIntervalMs = 10_000;
/** The larger fleets show whether the costs of the small one can be extrapolated. */
const small: Fleet = [20, 3_000];
const fleets: readonly (readonly [ServerName, readonly Fleet[]])[] = [
  ["redis", [small, [100, 10_000], [1_000, 10_000]]],
  ["postgres", [small, [100, 10_000]]],
  ["mariadb", [small, [100, 10_000]]],
  ["zookeeper", [small, [100, 10_000]]],
  ["mongodb", [small]],
];

const { only, write } = readSettings(process.argv.slice(2));
if (write && only.length > 0) throw new Error("--write replaces the whole table. Remove --only.");
const names = fleets.map(([name]) => name);
checkFilter("--only", only, names);
const sizeColumns = ["bytes per held lock", "bytes per released key"];
const table = [["server", "processes", "held", "lost", "connections", ...sizeColumns, "% of a core", "µs of a lock"]];
for (const [name, sizes] of fleets) {
  if (!isSelected(name, only)) continue;
  for (const fleet of sizes) {
    const server = await startServer(name);
    try {
      table.push([name, ...(await simulate(server, fleet)).map((figure) => String(Number(figure.toPrecision(3))))]);
    } finally {
      await server.stop();
    }
  }
}
printTable("Sizing", table);
if (write) {
  writeTable("sizing", table);
  writeResult("sizing", describeRun("sizing", names, undefined), []);
  writePage();
}

/** Resolves with a row of the table. The CPU share is for holding all locks, and the µs are per acquire and release. */
async function simulate(server: BenchServer, [processes, held]: Fleet): Promise<readonly number[]> {
  const files = openFiles();
  const all: Locks[] = [];
  while (all.length < processes) {
    const locks = await createLocks(server.url, { backendTimeout: 60_000 });
    await locks.withLock("first use", () => {});
    all.push(locks);
  }
  const empty = (await server.size?.()) ?? Number.NaN;
  const bytesPerKey = async (): Promise<number> => Math.round((((await server.size?.()) ?? Number.NaN) - empty) / held);
  const [holds, taking] = await costOf(() =>
    Promise.all(all.map((locks, at) => acquireSpread(locks, at, [processes, held]))),
  );
  const start = performance.now();
  const [, holding] = await costOf(() => delay(renewalIntervalMs));
  const share = holding / 1_000 / (performance.now() - start);
  const connections = openFiles() - files;
  const heldBytes = await bytesPerKey();
  const lost = holds.flat().filter(({ signal }) => signal.aborted).length;
  const [, releasing] = await costOf(() => Promise.all(holds.map(releaseSequentially)));
  await Promise.all(all.map((locks) => locks.close()));
  return [processes, held, lost, connections, heldBytes, await bytesPerKey(), 100 * share, (taking + releasing) / held];
}

/** Spreads the acquisitions of one process over a renewal interval, so that their renewals are not batched. */
async function acquireSpread(locks: Locks, process: number, [processes, held]: Fleet): Promise<readonly Lock[]> {
  const start = performance.now();
  const holds: Lock[] = [];
  for (let at = process; at < held; at += processes) {
    await delay(Math.max(0, start + (renewalIntervalMs * at) / held - performance.now()));
    holds.push(await locks.acquire(`order:${String(at).padStart(14, "0")}`));
  }
  return holds;
}

async function releaseSequentially(holds: readonly Lock[]): Promise<void> {
  for (const lock of holds) await lock.release();
}

/** Resolves with the result of the work, and the µs of CPU time that the server used meanwhile. */
async function costOf<Value>(work: () => Promise<Value>): Promise<readonly [Value, number]> {
  const before = childrenCpu();
  return [await work(), childrenCpu() - before];
}

function openFiles(): number {
  return readdirSync("/proc/self/fd").length;
}
