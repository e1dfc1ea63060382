// Measures what dlock costs a service that rarely locks: its startup, and its connections and requests in each state.
//   pnpm --filter bench quiet [--only redis,postgres*] [--write]
import { setTimeout as delay } from "node:timers/promises";
import { createLocks, type Locks } from "@dlock/core";
import { leader } from "@dlock/core/recipes";
import type { Figures } from "./report/figures.js";
import { medianOf } from "./report/measurement.js";
import { writePage } from "./report/page.js";
import { printTable } from "./report/print-table.js";
import { writeResult, writeTable } from "./report/results.js";
import { checkFilter, isSelected, readSettings } from "./run/settings.js";
import { SubjectWorkers } from "./run/subject-workers.js";
import { describeRun } from "./run/versions.js";
import { startNetwork } from "./servers/network.js";
import { type BenchServer, startServer } from "./servers/start-server.js";
import { backendNames, backendOf } from "./subjects/backends.js";
import { firstLock } from "./workloads/all-workloads.js";

type Counts = readonly [connections: number, requestsPerMinute: number];
/** Keeps `locks` in a state during `measure`. `rival` stands for another instance of the service, and does not count. */
type State = (locks: Locks, rival: Locks, measure: () => Promise<Counts>) => Promise<Counts>;

/** Long enough for idle connections to close, and for a waiter to slow down, which it does after a minute. */
const settleMs = 80_000;
const measuredMinutes = 2;

const states: Readonly<Record<string, State>> = {
  idle: (locks, _, measure) => locks.withLock("idle", () => {}).then(measure),
  holding: (locks, _, measure) => locks.withLock("holding", measure),
  async "standing by"(locks, rival, measure) {
    const [leading, standby] = [leader(rival, "leader", { owner: "rival" }).terms(), leader(locks, "leader").terms()];
    await leading.next();
    const elected = standby.next();
    const counts = await measure();
    await leading.return?.();
    await elected;
    await standby.return?.();
    return counts;
  },
};

const { only, rounds, write } = readSettings(process.argv.slice(2));
if (write && only.length > 0) throw new Error("--write replaces the whole table. Remove --only.");
checkFilter("--only", only, backendNames);
const names = backendNames.filter((name) => isSelected(name, only));

const started = [];
try {
  for (const name of names) {
    const server = await startServer(backendOf(name).server);
    started.push({ name, server, startup: await measureStartup(name, server) });
  }
  // Counting needs little CPU time, so all backends and states share the same minutes.
  const rows = await Promise.all(
    started.map(async ({ name, server, startup }) => {
      const url = server.url + backendOf(name).query;
      const counts = await Promise.all(Object.values(states).map((state) => measureState(url, state)));
      return [name, ...[...startup, ...counts.flat()].map((figure) => String(Math.round(figure)))];
    }),
  );
  const stateColumns = Object.keys(states).flatMap((state) => [`${state}: connections`, `${state}: requests a minute`]);
  const table = [["backend", "import ms", "first lock ms", ...stateColumns], ...rows];
  printTable("A quiet service", table);
  if (write) {
    writeTable("quiet", table);
    writeResult("quiet", describeRun("quiet", names, undefined), []);
    writePage();
  }
} finally {
  for (const { server } of started) await server.stop();
}

/** Resolves with the median times in which a new process imports core, and gets its first lock. */
async function measureStartup(comparison: string, server: BenchServer): Promise<readonly number[]> {
  const workers = new SubjectWorkers({ comparison, subject: "dlock" }, server);
  const samples: Figures[] = [];
  while (samples.length < rounds) samples.push(await workers.measure(firstLock, { rampUpMs: 0, windowMs: 0 }));
  workers.stop();
  return (["import", "firstLock"] as const).map((name) => medianOf(samples.map((each) => each[name])) ?? Number.NaN);
}

async function measureState(url: string, state: State): Promise<Counts> {
  const network = await startNetwork(url, 1);
  const [locks, rival] = await Promise.all([createLocks(network.url), createLocks(url)]);
  try {
    return await state(locks, rival, async () => {
      await delay(settleMs);
      const before = await network.traffic();
      await delay(measuredMinutes * 60_000);
      const after = await network.traffic();
      return [after.connections, (after.requests - before.requests) / measuredMinutes];
    });
  } finally {
    await Promise.all([locks.close(), rival.close()]);
    network.stop();
  }
}
