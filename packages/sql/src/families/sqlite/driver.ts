import { LockConfigError } from "@dlock/core";
import type { Require } from "@dlock/core/adapter";
import { driverModules } from "../contract/driver/server-driver.js";
import { nodeDriver } from "./node-driver.js";

const packages = ["better-sqlite3", "libsql"] as const;
/** The supported SQLite drivers: two npm packages, and the module that is built into Node. */
export const drivers: readonly [...typeof packages, "node:sqlite"] = [...packages, "node:sqlite"];
export type Driver = (typeof drivers)[number];

type DriverClass = new (filename: string) => { close(): unknown };

/**
 * Loads the requested driver. By default, it uses the first installed package that works, and falls back to
 * `node:sqlite`. If no driver is available, it throws a `LockConfigError` that explains what to install.
 */
export function loadDriver(requested?: Driver): unknown {
  const loadErrors = new Set<string>();
  const names = packages.filter((name) => requested === undefined || name === requested);
  for (const [name, require] of driverModules.installed(names)) {
    const found = load(require, name, loadErrors);
    if (found !== undefined) return found;
  }
  const builtIn = requested === undefined || requested === "node:sqlite" ? nodeDriver() : undefined;
  if (builtIn !== undefined) return builtIn;
  const packageToInstall = requested === "better-sqlite3" ? requested : "libsql";
  const accepted = ["a driver for SQLite to be installed: npm install " + packageToInstall, ...loadErrors].join("; ");
  const problem =
    requested === undefined ? "No SQLite driver found" : `The SQLite driver ${requested} is not available`;
  const details = loadErrors.size > 0 ? ` (${[...loadErrors].join("; ")})` : "";
  const message = `${problem}${details}. Run: npm install ${packageToInstall}`;
  throw new LockConfigError({ field: "driver", value: requested ?? packages.join(" or "), accepted, message });
}

function load(require: Require, name: Driver, loadErrors: Set<string>): unknown {
  try {
    const driver = require(name) as DriverClass;
    // Open a connection as a test, because native addons are not loaded until the first connection.
    new driver(":memory:").close();
    return driver;
  } catch (error) {
    loadErrors.add(`${name} is installed but does not load: ${String(error).split("\n")[0]}`);
    return undefined;
  }
}
