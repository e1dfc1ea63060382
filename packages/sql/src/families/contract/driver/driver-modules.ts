import { DriverModules } from "@dlock/core/adapter";

/** Finds the database drivers for this package. The entry points register bundled drivers and search paths here. */
export const driverModules: DriverModules = new DriverModules();
