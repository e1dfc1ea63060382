import { sqliteConformance } from "../helpers/sqlite-laws.js";

sqliteConformance("libsql");
