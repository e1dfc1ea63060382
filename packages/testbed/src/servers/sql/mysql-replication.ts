import { randomBytes } from "node:crypto";
import { stopAll } from "../../engine/server.js";
import { until } from "../../processes/until.js";
import type { Database, StartedDatabase } from "./database.js";
import { addMysqlUser } from "./mysql-tls.js";
import { type MysqlConfig, startMariadb, startMysql } from "./mysql.js";
import { ReplicatedDatabase } from "./replicated-database.js";

const timeoutMs = 60_000;
const replicationUser = "replication";
/** MySQL accepts at most 32 characters here. */
const replicationPassword = randomBytes(12).toString("hex");

/** MySQL has renamed the replication statements. */
const dialects = {
  mariadb: {
    position: "SHOW MASTER STATUS",
    // Since 11.4 a replica expects TLS, which the testbed's primary does not offer.
    follow: "CHANGE MASTER TO MASTER_SSL = 0,",
    source: "MASTER",
  },
  mysql: {
    position: "SHOW BINARY LOG STATUS",
    follow: "CHANGE REPLICATION SOURCE TO GET_SOURCE_PUBLIC_KEY = 1,",
    source: "SOURCE",
  },
} as const;
const dialectOf = ({ url }: Database) => dialects[url.startsWith("mariadb:") ? "mariadb" : "mysql"];

/** Starts a MariaDB primary with a read-only replica. A switchover leaves the sessions on the former primary open. */
export const startReplicatedMariadb = (config: MysqlConfig = {}): Promise<ReplicatedDatabase> =>
  startReplicated(startMariadb, { "log-slave-updates": "ON", ...config });
/** Like `startReplicatedMariadb`, for MySQL. */
export const startReplicatedMysql = (config: MysqlConfig = {}): Promise<ReplicatedDatabase> =>
  startReplicated(startMysql, config);

async function startReplicated(start: typeof startMariadb, config: MysqlConfig): Promise<ReplicatedDatabase> {
  /** Where the shared history begins in each server's log. Before that come the server's own accounts. */
  const origins = new Map<StartedDatabase, Position>();
  const started: StartedDatabase[] = [];
  const startServer = async (): Promise<StartedDatabase> => {
    const id = String(started.length + 1);
    const server = await start({ "skip-log-bin": "OFF", "log-bin": "bin", "server-id": id, ...config });
    started.push(server);
    await server.query("CREATE USER ? IDENTIFIED BY ?", [replicationUser, replicationPassword]);
    await server.query("GRANT REPLICATION SLAVE ON *.* TO ?", [replicationUser]);
    origins.set(server, await positionOf(server));
    return server;
  };
  // Every server logs what it replicates, so a new replica gets all data from its primary's log.
  const startReplica = async (primary: StartedDatabase): Promise<StartedDatabase> => {
    const replica = await startServer();
    await replica.query("SET GLOBAL read_only = 1");
    // `startServer` has recorded the origin of every server.
    await replicate(replica, primary, origins.get(primary)!);
    await untilReplicated(replica, primary);
    return replica;
  };
  try {
    const primary = await startServer();
    const url = await addMysqlUser(primary, "NONE");
    return await ReplicatedDatabase.of([primary, await startReplica(primary)], url, {
      async promote(next, former) {
        await former.query("SET GLOBAL read_only = 1");
        await untilReplicated(next, former);
        await stopReplicating(next);
        // The former primary needs everything that is written from here on.
        await replicate(former, next, await positionOf(next));
        await next.query("SET GLOBAL read_only = 0");
      },
      follow: untilReplicated,
      cutOff: stopReplicating,
      async takeOver(replica) {
        await replica.query("SET GLOBAL read_only = 0");
      },
      startReplica,
    });
  } catch (error) {
    await stopAll(started);
    throw error;
  }
}

async function stopReplicating(replica: Database): Promise<void> {
  await replica.query("STOP REPLICA");
  await replica.query("RESET REPLICA ALL");
}

/** Resolves once a MySQL or MariaDB replica has applied everything that its primary has logged so far. */
export async function untilReplicated(replica: Database, primary: Database): Promise<void> {
  const { file, offset } = await positionOf(primary);
  const hasCaughtUp = async (): Promise<boolean> => {
    const sql = `SELECT ${dialectOf(replica).source}_POS_WAIT(?, ?, 1) AS events`;
    const [row] = await replica.query(sql, [file, offset]);
    if (row?.["events"] !== null) return Number(row?.["events"]) >= 0;
    const [status] = await replica.query("SHOW REPLICA STATUS");
    throw new Error(`the replication has stopped: ${String(status?.["Last_SQL_Error"])}`);
  };
  await until(hasCaughtUp, timeoutMs, () => "the replica did not catch up");
}

interface Position {
  readonly file: string;
  readonly offset: number;
}

async function positionOf(database: Database): Promise<Position> {
  const [row] = await database.query(dialectOf(database).position);
  return { file: String(row?.["File"]), offset: Number(row?.["Position"]) };
}

async function replicate(replica: Database, primary: Database, { file, offset }: Position): Promise<void> {
  const { follow, source } = dialectOf(replica);
  const settings = {
    HOST: primary.host,
    PORT: primary.port,
    USER: replicationUser,
    PASSWORD: replicationPassword,
    LOG_FILE: file,
    LOG_POS: offset,
  };
  const assignments = Object.keys(settings).map((name) => `${source}_${name} = ?`);
  await replica.query(`${follow} ${assignments.join(", ")}`, Object.values(settings));
  await replica.query("START REPLICA");
}
