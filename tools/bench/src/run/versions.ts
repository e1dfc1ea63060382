import { readFileSync } from "node:fs";
import { cpus } from "node:os";
import { fileURLToPath } from "node:url";
import type { Run } from "../report/results.js";
import { jvmVersions } from "../subjects/jvm.js";
import { commitOf } from "./commit.js";

/** The versions that a result depends on. */
interface Versions {
  /** The server, Node and the machine. */
  readonly environment: readonly string[];
  /** The subjects' packages. */
  readonly packages: readonly string[];
}

const { dependencies } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as {
  readonly dependencies: Readonly<Record<string, string>>;
};
/** These packages are not subjects, or are versioned with dlock. */
const tools = /^(?:@dlock\/.*|@observablehq\/plot|d3-dsv|linkedom)$/;

/** Describes this process's run of a package script. `server` is the name and version that the server reports. */
export function describeRun(script: string, workloads: readonly string[], server: string | undefined): Run {
  const { environment, packages } = readVersions(server);
  const command = [`pnpm --filter bench ${script}`, ...process.argv.slice(2)].join(" ");
  return {
    workloads: workloads.join(" "),
    date: new Date().toISOString().slice(0, 10),
    // Keep local paths out of the stored results.
    command: command.replace(/(--against[= ])\S+/g, "$1…"),
    environment: environment.join("; "),
    packages: packages.join("; "),
  };
}

function readVersions(server: string | undefined): Versions {
  const packages = Object.keys(dependencies).filter((name) => !tools.test(name));
  const versionOf = (name: string) => {
    const file = new URL(`../node_modules/${name}/package.json`, import.meta.url);
    return (JSON.parse(readFileSync(file, "utf8")) as { readonly version: string }).version.replace(/^v/, "");
  };
  const machine = `${cpus().length} cores of ${cpus()[0]?.model.trim() ?? "unknown processor"}`;
  const dlock = `dlock at ${commitOf(fileURLToPath(new URL("..", import.meta.url)))}`;
  return {
    environment: [...(server === undefined ? [] : [server]), `Node ${process.version.slice(1)}`, machine],
    packages: [
      dlock,
      ...packages.map((name) => `${name.replace(/^redlock-\d$/, "redlock")} ${versionOf(name)}`),
      ...jvmVersions(),
    ],
  };
}
