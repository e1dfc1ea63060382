// Measures how the cost of some calls grows with the size of their work.
//   pnpm --filter bench growth [--only routes,sqlite*] [--rounds 3]
import { randomUUID } from "node:crypto";
import { type GrowthCase, growthCases, type Measure } from "./growth/cases.js";
import { formatRatio } from "./report/format-figure.js";
import { printTable } from "./report/print-table.js";
import { checkFilter, isSelected, readSettings } from "./run/settings.js";
import { startServer } from "./servers/start-server.js";

const { only, rounds, write } = readSettings(process.argv.slice(2));
if (write) throw new Error("These figures are not published. Remove --write.");
checkFilter(
  "--only",
  only,
  growthCases.map(({ name }) => name),
);
const table = [["case", "cost", "smaller", "ms", "larger", "ms", "ratio"]];
for (const growthCase of growthCases) {
  if (isSelected(growthCase.name, only)) table.push(await rowOf(growthCase));
}
printTable("Growth", table);

/** Uses the lowest cost of all rounds, because the first round is cold and noise only adds to the cost. */
async function rowOf({ name, server: serverName, sizes, cost, run }: GrowthCase): Promise<string[]> {
  const clock = cost === "elapsed" ? () => performance.now() : cpuTimeMs;
  const measure: Measure = async (work) => {
    globalThis.gc?.();
    const before = clock();
    await work();
    return clock() - before;
  };
  const server = await startServer(serverName);
  let [small, large] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  try {
    for (let round = 0; round < rounds; round++) {
      small = Math.min(small, await run(server.url, sizes[0], randomUUID(), measure));
      large = Math.min(large, await run(server.url, sizes[1], randomUUID(), measure));
    }
  } finally {
    await server.stop();
  }
  const figures = [sizes[0], Math.round(small), sizes[1], Math.round(large), formatRatio(large / small)];
  return [name, cost ?? "processor", ...figures.map(String)];
}

function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
