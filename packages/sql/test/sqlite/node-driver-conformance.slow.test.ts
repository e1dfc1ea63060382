import { shareOf } from "@dlock/testbed/kit";
import { describe } from "vitest";
import { sqliteConformance } from "../helpers/sqlite-conformance.js";
import { hasNodeSqlite } from "../helpers/store.js";

describe.skipIf(!hasNodeSqlite)("on node:sqlite", () => {
  sqliteConformance("node:sqlite", shareOf("slow"));
});
