import { sqliteConformance } from "../helpers/sqlite-conformance.js";

sqliteConformance("libsql");
