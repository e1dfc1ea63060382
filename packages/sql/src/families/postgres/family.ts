import type { ServerFamily } from "../contract/server-family.js";
import { postgresDriver } from "./driver/driver.js";
import { postgresCodes } from "./failure-codes.js";
import { diagnosePostgres } from "./findings.js";
import { postgresGrant } from "./missing-grant.js";
import { checkPostgresSchema, quoteWithDoubleQuotes } from "./names.js";
import { postgresRows } from "./rows.js";
import { postgresSession } from "./session.js";
import { postgresAdvisoryLocks } from "./statements/advisory-locks.js";
import { postgresHolders } from "./statements/holders.js";
import { postgresLeases } from "./statements/leases.js";
import { postgresLockRows } from "./statements/lock-rows.js";
import { postgresQueue } from "./statements/queue.js";
import { postgresReaders } from "./statements/readers.js";
import { createInPostgres } from "./table-creation.js";
import { locateInPostgres } from "./table-location.js";
import { postgresTransactions } from "./transaction.js";
import { postgresUrls } from "./url-rules.js";

export const postgresFamily: ServerFamily = {
  name: "postgres",
  urls: postgresUrls,
  driver: postgresDriver,
  session: postgresSession,
  transactions: postgresTransactions,
  rows: postgresRows,
  codes: postgresCodes,
  missingGrant: postgresGrant,
  quote: quoteWithDoubleQuotes,
  checkSchema: checkPostgresSchema,
  hasNumberedPlaceholders: true,
  preparesStatements: false,
  supportsNotify: true,
  locate: locateInPostgres,
  createTables: createInPostgres,
  leases: postgresLeases,
  holders: postgresHolders,
  queue: postgresQueue,
  lockRows: postgresLockRows,
  readers: postgresReaders,
  advisoryLocks: postgresAdvisoryLocks,
  diagnose: diagnosePostgres,
};
