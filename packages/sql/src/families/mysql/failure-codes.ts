import type { FailureCodes } from "../contract/failure-codes.js";

const full = [1040, 1203, 1226];
/** A Galera node that is not ready, or a read-only server, transaction or database. */
const readOnly = [1047, 1290, 1792, 1836, 3989];
/** A shutdown, or a killed or idle session. Proxies report 2006 and 2013 when they lose their server. */
const endsSession = [2006, 2013, 1053, 1317, 1927, 3169, 4031];
const missingTable = [1146];
/** Exhausted disk space, memory, threads or prepared statements. */
const outOfResources = [1021, 1037, 1038, 1041, 1114, 1135, 1461];
const blockedHost = [1129];
const offline = [3032, 3168];
const leftReplicationGroup = [3100, 3101];
const proxyHasNoServer = [2002, 2003, 9001, 9002];
const unavailable = [...blockedHost, ...offline, ...leftReplicationGroup, ...proxyHasNoServer];
/** The lock wait timeout, the statement timeouts of MariaDB and MySQL, and NOWAIT. */
const timeouts = [1205, 1969, 3024, 3572];
/** A deadlock among rows, or among the locks of GET_LOCK. */
const deadlocks = [1213, 3058];

/** The error numbers of MySQL and MariaDB. */
export const mysqlCodes: FailureCodes = {
  transient: [full, readOnly, endsSession, missingTable, outOfResources, unavailable, timeouts, deadlocks].flat(),
  // 1862 and above mean an expired password or a locked account. The server may have locked the account itself.
  misconfigured: [1045, 1049, 1698, 1862, 3118, 3955, 4150, 4151],
  forbidden: [1044, 1142, 1143],
  full,
  readOnly,
  endsSession,
  // A deadlock, or a row that changed after the snapshot.
  collided: [1213, 1020],
  lockTimeout: [1205],
  createTimeout: [],
  // MySQL reports an unknown database if the table was dropped together with it.
  missingTable: [...missingTable, 1049],
  foreignTable: [1054],
};
