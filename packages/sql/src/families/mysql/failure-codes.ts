import type { FailureCodes } from "../contract/failure-codes.js";

/** The error numbers of MySQL and MariaDB. */
export const mysqlCodes: FailureCodes = {
  // These cover: connection and prepared statement limits; exhausted memory, disk space or threads; shutdown and
  // offline mode; killed and idle sessions; lock wait, NOWAIT and statement timeouts; deadlocks, including those of
  // GET_LOCK; read-only mode; a missing table; a Galera node that is not ready; and a member leaving its replication
  // group. Proxies report 2002, 2003, 9001 and 9002 when they cannot reach their server.
  transient: [
    1021, 1037, 1038, 1040, 1041, 1047, 1053, 1114, 1129, 1135, 1146, 1203, 1205, 1213, 1226, 1290, 1317, 1461, 1792,
    1836, 1927, 1969, 2002, 2003, 2006, 2013, 3024, 3032, 3058, 3100, 3101, 3168, 3169, 3572, 3989, 4031, 9001, 9002,
  ],
  // 1862 and above mean an expired password or a locked account. The server may have locked the account itself.
  misconfigured: [1045, 1049, 1698, 1862, 3118, 3955, 4150, 4151],
  forbidden: [1044, 1142, 1143],
  full: [1040, 1203, 1226],
  // A Galera node that is not ready, or a read-only server, transaction or database.
  readOnly: [1047, 1290, 1792, 1836, 3989],
  // Proxies report 2006 and 2013 when they lose the connection to their server.
  endsSession: [2006, 2013, 1053, 1317, 1927, 3169, 4031],
  // A deadlock, or a row that changed after the snapshot.
  collided: [1213, 1020],
  lockTimeout: [1205],
  createTimeout: [],
  missingTable: [1146],
  foreignTable: [1054],
};
