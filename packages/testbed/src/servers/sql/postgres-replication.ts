import { stopAll } from "../../engine/server.js";
import { until } from "../../processes/until.js";
import type { StartedDatabase } from "./database.js";
import { addPostgresUser } from "./postgres-tls.js";
import { type PostgresConfig, startPostgres, startPostgresStandby } from "./postgres.js";
import { ReplicatedDatabase } from "./replicated-database.js";

const timeoutMs = 60_000;

/** Starts a PostgreSQL primary with a streaming standby. A switchover restarts the former primary as the standby. */
export async function startReplicatedPostgres(config: PostgresConfig = {}): Promise<ReplicatedDatabase> {
  const primary = await startPostgres(config);
  const started = [primary];
  try {
    const url = await addPostgresUser(primary);
    const standby = await startStandby(primary, config);
    started.push(standby);
    return await ReplicatedDatabase.of([primary, standby], url, {
      promote,
      follow,
      cutOff,
      takeOver,
      startReplica: (next) => startStandby(next, config),
    });
  } catch (error) {
    await stopAll(started);
    throw error;
  }
}

async function startStandby(primary: StartedDatabase, config: PostgresConfig): Promise<StartedDatabase> {
  const standby = await startPostgresStandby(primary, config);
  try {
    await untilStreaming(primary);
    return standby;
  } catch (error) {
    await standby.stop();
    throw error;
  }
}

async function cutOff(standby: StartedDatabase): Promise<void> {
  await standby.query("ALTER SYSTEM SET primary_conninfo = ''");
  await standby.query("SELECT pg_reload_conf()");
  await until(
    async () => (await standby.query("SELECT 1 FROM pg_stat_wal_receiver")).length === 0,
    timeoutMs,
    () => "the standby is still receiving",
  );
}

async function takeOver(standby: StartedDatabase): Promise<void> {
  await standby.query("SELECT pg_promote()");
}

async function promote(standby: StartedDatabase, primary: StartedDatabase): Promise<void> {
  // These two take effect at the next start.
  await primary.query(`ALTER SYSTEM SET primary_conninfo = '${standby.url}'`);
  await primary.query("COPY (SELECT WHERE false) TO PROGRAM 'touch standby.signal'");
  // SIGINT is a fast shutdown, which sends the remaining WAL to the standby. It may end this session before the reply.
  await primary.query("COPY (SELECT WHERE false) TO PROGRAM 'kill -INT $(head -n 1 postmaster.pid)'").catch(() => {});
  await until(
    async () => !(await primary.server.isRunning()),
    timeoutMs,
    () => "the primary did not shut down",
  );
  await takeOver(standby);
}

async function follow(former: StartedDatabase, primary: StartedDatabase): Promise<void> {
  await former.server.restart({ keepData: true });
  await untilStreaming(primary);
}

async function untilStreaming(primary: StartedDatabase): Promise<void> {
  const findStandby = "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'";
  await until(
    async () => (await primary.query(findStandby)).length > 0,
    timeoutMs,
    () => "no standby is streaming",
  );
}
