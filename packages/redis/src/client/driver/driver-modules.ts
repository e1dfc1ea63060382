import { DriverModules } from "@dlock/core/adapter";

/** The packages that have a client library. One of them is enough. */
export interface DriverPackages {
  readonly names: readonly string[];
  /**
   * A function that they export since the first version that dlock can use. An application may have an older one, or see that of another package:
   * pnpm shows dlock what anybody installed.
   */
  readonly newExport: string;
}

export const driverModules: DriverModules = new DriverModules();

/** True if an entry point has brought one of these packages along. */
export function isIncluded({ names }: DriverPackages): boolean {
  return names.some((name) => driverModules.included.has(name));
}

/** Returns the module of the first of these packages that is installed in a version that dlock can use. Returns `undefined` if none is. */
export function installedModule({ names, newExport }: DriverPackages): unknown {
  for (const module of modulesOf(names)) {
    if (typeof (module as Readonly<Record<string, unknown>>)[newExport] === "function") return module;
  }
  return undefined;
}

function* modulesOf(names: readonly string[]): Generator<unknown, undefined> {
  const { included } = driverModules;
  for (const name of names) if (included.has(name)) yield included.get(name);
  for (const [name, load] of driverModules.installed(names)) yield load(name);
}
