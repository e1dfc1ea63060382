import { shareOf } from "@dlock/testbed/kit";
import { describe } from "vitest";
import { sqliteConformance } from "../helpers/sqlite-conformance.js";

describe("on node:sqlite", () => {
  sqliteConformance("node:sqlite", shareOf("slow"));
});
