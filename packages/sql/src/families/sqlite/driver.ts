import { readFileSync } from "node:fs";
import { LockConfigError } from "@dlock/core";
import type { Require } from "@dlock/core/adapter";
import { driverModules } from "../contract/driver/driver-modules.js";
import { nodeDriver } from "./node-driver.js";

const packages = ["better-sqlite3", "libsql"] as const;
/** What can open an SQLite file: two packages, and Node itself from 22.13 on. */
export const drivers: readonly [...typeof packages, "node:sqlite"] = [...packages, "node:sqlite"];
/** One of `drivers`. */
export type Driver = (typeof drivers)[number];

type Open = new (filename: string) => { close(): unknown };

/**
 * Returns the driver that is wanted, else the first package that is installed and works here, else that of Node. Throws `LockConfigError`
 * that says what to install.
 */
export function loadDriver(wanted?: Driver): unknown {
  const troubles = new Set<string>();
  const names = packages.filter((name) => wanted === undefined || name === wanted);
  for (const [name, require] of driverModules.installed(names)) {
    const found = load(require, name, troubles);
    if (found !== undefined) return found;
  }
  const builtIn = wanted === undefined || wanted === "node:sqlite" ? nodeDriver() : undefined;
  if (builtIn !== undefined) return builtIn;
  if (wanted === "node:sqlite") {
    throw new LockConfigError("driver", wanted, `Node 22.13 or later; this is ${process.version}`);
  }
  const remedy = wanted === "better-sqlite3" ? `better-sqlite3${hasNode(22) ? "" : "@12"}` : "libsql";
  const accepted = ["a driver for SQLite to be installed: npm install " + remedy, ...troubles].join("; ");
  throw new LockConfigError("driver", wanted ?? packages.join(" or "), accepted);
}

function load(require: Require, name: Driver, troubles: Set<string>): unknown {
  try {
    if (name === "better-sqlite3") checkNode(require);
    const driver = require(name) as Open;
    // Native parts are loaded, or found to be missing, only by the first connection.
    new driver(":memory:").close();
    return driver;
  } catch (error) {
    troubles.add(`${name} is installed but does not load: ${String(error).split("\n")[0]}`);
    return undefined;
  }
}

/** Throws if this Node is too old for better-sqlite3. To be called before it is loaded: it would end the process, not throw. */
function checkNode(require: Require): void {
  const { version } = JSON.parse(readFileSync(require.resolve("better-sqlite3/package.json"), "utf8")) as {
    version: string;
  };
  if (Number.parseInt(version, 10) >= 13 && !hasNode(22)) {
    throw new Error(`${version} needs Node 22, this is ${process.version}`);
  }
}

function hasNode(major: number): boolean {
  return Number.parseInt(process.versions.node, 10) >= major;
}
