import { readFileSync } from "node:fs";
import { cpus } from "node:os";
import { fileURLToPath } from "node:url";
import { jvmVersions } from "../subjects/jvm.js";
import { commitOf } from "./commit.js";

/** The versions that a result depends on. */
export interface Versions {
  /** Machine, Node and server of the comparison. */
  readonly ground: readonly string[];
  /** Packages of the subjects. */
  readonly packages: readonly string[];
}

const { dependencies } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as {
  readonly dependencies: Readonly<Record<string, string>>;
};
/** They measure, and are not measured. */
const tools = /^(?:@dlock\/.*|@observablehq\/plot|linkedom)$/;

/** Returns the versions that are installed. `server`: what the server says about itself. */
export function readVersions(server: string | undefined): Versions {
  const packages = Object.keys(dependencies).filter((name) => !tools.test(name));
  const versionOf = (name: string) => {
    const file = new URL(`../node_modules/${name}/package.json`, import.meta.url);
    return (JSON.parse(readFileSync(file, "utf8")) as { readonly version: string }).version.replace(/^v/, "");
  };
  const machine = `${cpus().length} × ${cpus()[0]?.model.trim() ?? "unknown processor"}`;
  const dlock = `dlock at ${commitOf(fileURLToPath(new URL("..", import.meta.url)))}`;
  return {
    ground: [...(server === undefined ? [] : [server]), `Node ${process.version.slice(1)}`, machine],
    packages: [
      dlock,
      ...packages.map((name) => `${name.replace(/^redlock-\d$/, "redlock")} ${versionOf(name)}`),
      ...jvmVersions(),
    ],
  };
}
