import { shareOf } from "@dlock/testbed/kit";
import { sqliteConformance } from "../helpers/sqlite-conformance.js";

sqliteConformance("libsql", shareOf("slow"));
