import { describe } from "vitest";
import { sqliteConformance } from "../helpers/sqlite-laws.js";
import { hasNodeSqlite } from "../helpers/store.js";

describe.skipIf(!hasNodeSqlite)("on node:sqlite", () => {
  sqliteConformance("node:sqlite");
});
