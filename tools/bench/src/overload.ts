// Prints how each backend copes with a burst, a surge and a freeze. See the README for the columns.
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { freezeMs, observedRecoveryMs, runStep, type Step, type StepResult } from "./overload/steps.js";
import { readRows, writeResult, writeTable } from "./report/results.js";
import { describeRun } from "./run/versions.js";
import { type BenchServer, startServer } from "./servers/start-server.js";
import { backendNames, backendOf, defaultBackendNames } from "./subjects/backends.js";

const surgeColumns = ["surge", "after the surge", "after a freeze", "peer surge", "peer after the surge"];
const maxStepMs = 300_000;

const { values } = parseArgs({
  options: {
    only: { type: "string" },
    large: { type: "boolean" },
    write: { type: "boolean" },
    step: { type: "string" },
  },
});
if (values.write && values.large) throw new Error("--write stores only the default run. Leave out --large.");
if (values.step === undefined) {
  const names = values.only?.split(",") ?? (values.large ? ["redis", "postgres-version"] : defaultBackendNames);
  const last = values.large ? columnsOf("acquireAll") : surgeColumns;
  const columns = ["backend", "capacity", ...columnsOf("burst"), ...columnsOf("peer"), ...last, "held lock"];
  printRow(columns);
  printRow(columns.map(() => "---"));
  for (const name of names) {
    const { cells, version } = await measureBackend(name);
    printRow(cells);
    if (values.write) store(columns, cells, version);
  }
  // The steps run this file too, and the chart library would count towards their memory.
  if (values.write) (await import("./report/page.js")).writePage();
} else {
  process.on("disconnect", () => process.exit());
  const result = await runStep(JSON.parse(values.step) as Step, () => process.send?.("ready"));
  process.send?.(result, () => process.exit());
}

function columnsOf(step: string): readonly string[] {
  return [step, `${step} failures`, `${step} MB`];
}

/** Replaces the stored row of a backend, even with that of a failed run, and records how it was measured. */
function store(columns: readonly string[], row: readonly string[], version: string | undefined): void {
  const [backend = ""] = row;
  const rows = [row, ...readRows("overload")];
  writeTable("overload", [
    columns,
    ...backendNames.flatMap((name) => rows.filter(([each]) => each === name).slice(0, 1)),
  ]);
  writeResult("overload", describeRun("overload", [backend], version), []);
}

function printRow(cells: readonly string[]): void {
  console.log(`| ${cells.join(" | ")} |`);
}

async function measureBackend(name: string): Promise<{ cells: readonly string[]; version: string | undefined }> {
  const backend = backendOf(name);
  const server = await startServer(backend.server);
  const url = server.url + backend.query;
  let hasLostLock = false;
  const run = async (kind: Step["kind"], size: number): Promise<StepResult> => {
    const result = await runInChild(server, { kind, url, size });
    hasLostLock ||= result.hasLostLock;
    return result;
  };
  const cells = [name];
  const version = await server.version?.();
  try {
    const { rate: capacity } = await run("capacity", 0);
    const share = ({ rate }: StepResult): string => (rate / capacity).toFixed(2);
    const summary = (result: StepResult): string[] => [share(result), `${result.failures}`, `${result.megabytes}`];
    const size = values.large ? 100_000 : 10_000;
    cells.push(`${Math.round(capacity)}`, ...summary(await run("burst", size)));
    const peer = runInChild(server, { kind: "burst", url: server.url, size, peerOf: name });
    cells.push(...(await peer.then(summary, (error: unknown) => [String(error), "", ""])));
    if (values.large) {
      cells.push(...summary(await run("set", size)));
    } else {
      const surge = await run("surge", capacity);
      cells.push(share(surge), recovery(surge), recovery(await run("freeze", capacity)));
      // This comes last, because a peer that has collapsed may leave the server busy.
      const peerSurge = await runInChild(server, { kind: "surge", url: server.url, size: capacity, peerOf: name });
      cells.push(share(peerSurge), recovery(peerSurge));
    }
    return { cells: [...cells, hasLostLock ? "LOST" : "kept"], version };
  } catch (error) {
    process.exitCode = 1;
    return { cells: [...cells, String(error)], version };
  } finally {
    await server.stop();
  }
}

function recovery({ recoveryMs }: StepResult): string {
  return recoveryMs > observedRecoveryMs - 500 ? "not recovered" : `${(recoveryMs / 1_000).toFixed(1)} s`;
}

async function runInChild(server: BenchServer, step: Step): Promise<StepResult> {
  const child = fork(fileURLToPath(import.meta.url), ["--step", JSON.stringify(step)], { timeout: maxStepMs });
  let result: StepResult | undefined;
  let frozen: Promise<void> | undefined;
  child.on("message", (message: StepResult | "ready") => {
    if (message !== "ready") result = message;
    else if (step.kind === "freeze") frozen = server.freeze?.(freezeMs);
  });
  await once(child, "close");
  await frozen;
  if (result === undefined) throw new Error(`the ${step.kind} did not finish`);
  return result;
}
