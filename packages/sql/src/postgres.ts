import pg from "pg";
import { driverModules } from "./families/contract/driver/server-driver.js";

export type { SqlOptions } from "./config/options.js";
export type { SqlProvider, VersionProvider } from "./lock/strategy/sql-provider.js";
export { sqlProvider, type SqlServer, type SqlSource } from "./lock/sql-provider.js";

driverModules.included.set("pg", pg);
