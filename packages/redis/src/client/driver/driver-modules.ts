import { DriverModules } from "@dlock/core/adapter";

/** The npm packages that provide a client library. Any one of them is enough. */
export interface DriverPackages {
  readonly names: readonly string[];
  /**
   * The name of a function that only the supported versions export. The version needs checking because the application
   * may have an older one installed, and with pnpm we may even resolve the version that another package depends on.
   */
  readonly requiredExport: string;
}

export const driverModules: DriverModules = new DriverModules();

/** True if an entry point such as `@dlock/redis/ioredis` has imported one of these packages statically. */
export function isIncluded({ names }: DriverPackages): boolean {
  return names.some((name) => driverModules.included.has(name));
}

/** Loads the first of these packages that is installed in a supported version, or returns `undefined`. */
export function loadInstalledModule({ names, requiredExport }: DriverPackages): unknown {
  for (const module of modulesOf(names)) {
    if (typeof (module as Readonly<Record<string, unknown>>)[requiredExport] === "function") return module;
  }
  return undefined;
}

function* modulesOf(names: readonly string[]): Generator<unknown, undefined> {
  const { included } = driverModules;
  for (const name of names) if (included.has(name)) yield included.get(name);
  for (const [name, load] of driverModules.installed(names)) yield load(name);
}
