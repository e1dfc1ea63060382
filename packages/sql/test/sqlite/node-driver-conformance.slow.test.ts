import { portion } from "@dlock/conformance";
import { shareOf } from "@dlock/testbed/kit";
import { describe } from "vitest";
import { sqliteConformance } from "../helpers/sqlite-conformance.js";

describe("on node:sqlite", () => {
  // libsql runs the whole suite, with the same statements. But each driver closes and reopens a replaced file itself.
  sqliteConformance("node:sqlite", (id) => shareOf("slow")(id) && (id.startsWith("server/") || portion(0, 3)(id)));
});
