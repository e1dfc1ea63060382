import type { ServerFamily } from "../contract/server-family.js";
import { mysqlDriver } from "./driver/driver.js";
import { mysqlCodes } from "./failure-codes.js";
import { diagnoseMysql } from "./findings.js";
import { inspectCluster } from "./cluster.js";
import { mysqlGrant } from "./missing-grant.js";
import { checkMysqlSchema, quoteWithBackticks } from "./names.js";
import { mysqlRows } from "./rows.js";
import { mysqlSession } from "./session.js";
import { mysqlAdvisoryLocks } from "./statements/advisory-locks.js";
import { mysqlHolders } from "./statements/holders.js";
import { mysqlLeases } from "./statements/leases.js";
import { mysqlLockRows } from "./statements/lock-rows.js";
import { mysqlQueue } from "./statements/queue.js";
import { mysqlReaders } from "./statements/readers.js";
import { createInMysql, locateInMysql } from "./table-location.js";
import { mysqlTransactions } from "./transaction.js";
import { mysqlUrls } from "./url-rules.js";

export const mysqlFamily: ServerFamily = {
  name: "mysql",
  urls: mysqlUrls,
  driver: mysqlDriver,
  session: mysqlSession,
  transactions: mysqlTransactions,
  rows: mysqlRows,
  codes: mysqlCodes,
  missingGrant: mysqlGrant,
  quote: quoteWithBackticks,
  checkSchema: checkMysqlSchema,
  hasNumberedPlaceholders: false,
  preparesStatements: true,
  supportsNotify: false,
  locate: locateInMysql,
  createTables: createInMysql,
  leases: mysqlLeases,
  holders: mysqlHolders,
  queue: mysqlQueue,
  lockRows: mysqlLockRows,
  readers: mysqlReaders,
  advisoryLocks: mysqlAdvisoryLocks,
  diagnose: diagnoseMysql,
  inspect: inspectCluster,
};
