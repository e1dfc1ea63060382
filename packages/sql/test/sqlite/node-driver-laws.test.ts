import { describe } from "vitest";
import { sqliteLaws } from "../helpers/sqlite-laws.js";
import { hasNodeSqlite } from "../helpers/store.js";

describe.skipIf(!hasNodeSqlite)("on node:sqlite", () => {
  sqliteLaws("node:sqlite");
});
