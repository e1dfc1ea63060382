import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  type Server,
  startMariadb,
  startMongoDB,
  startMongoDBReplicaSet,
  startMysql,
  startPgbouncer,
  startPostgres,
  startRedis,
  startRedisQuorum,
  startZooKeeper,
  startZooKeeperEnsemble,
} from "@dlock/testbed";
import type { Figures } from "../report/figures.js";
import type { Load } from "../workloads/workload.js";
import { redisKeyBytes, redisUsage } from "./redis-usage.js";
import { warmSlots } from "./warm-slots.js";
import { zooKeeperUsage } from "./zookeeper-usage.js";

/** The name of a backend. The testbed starts a server for all except `memory` and `sqlite`. */
export type ServerName = keyof typeof starters;

/** The server of a comparison. */
export interface BenchServer {
  readonly url: string;
  /** How long after a release dlock cleans up a key. A round ramps up for that long, so that it includes the work. */
  readonly cleanUpDelayMs?: number;
  /** Injects a fault into a backend with several servers. A pause lasts until the next call. */
  injectFault?(fault: Load["fault"]): Promise<void>;
  /** Pauses all servers, and resolves when they run again. */
  freeze?(ms: number): Promise<void>;
  /** Resolves with the server's counters, which only grow. */
  usage?(): Promise<Figures>;
  /** Resolves with how often the server has flushed to disk. */
  flushes?(): Promise<Figures>;
  /** Resolves with the size of the stored locks in bytes, without buffers, caches and free space. */
  size?(): Promise<number>;
  /** Resolves with the server's name and version. */
  version?(): Promise<string>;
  stop(): unknown;
}

interface StartedServer {
  readonly url: string;
  readonly server?: Server;
  readonly nodes?: readonly { readonly server: Server }[];
  stop(): Promise<void>;
}

/** A PostgreSQL session reports its statistics shortly after its client has disconnected. */
const sessionExitMs = 200;
/** ZooKeeper would otherwise delete one subject's empty nodes during the turns of the others. */
const withoutCleanUp = { "-Dznode.container.checkIntervalMs": "3600000" };
const cleanUpDelayMs = 1_000;
/** A quorum doubts a member until its data is older than the default `ttl`. Redis reports its uptime in whole seconds. */
const doubtedMs = 32_000;

const starters = {
  memory: async (): Promise<BenchServer> => ({ url: "memory:bench", stop: () => {} }),
  sqlite: async (): Promise<BenchServer> => {
    const folder = mkdtempSync(join(tmpdir(), "dlock-bench-"));
    return { url: `sqlite:${join(folder, "locks.db")}`, stop: () => rmSync(folder, { recursive: true }) };
  },
  redis: async (): Promise<BenchServer> => {
    const redis = await startRedis({ appendonly: "no" });
    const version = async () => `Redis ${(await redis.info("server"))["redis_version"]}`;
    const size = () => redisKeyBytes(redis);
    return { ...basicsOf(redis), version, size, usage: () => redisUsage(redis) };
  },
  postgres: async (): Promise<BenchServer> => {
    const postgres = await startPostgres({ max_connections: "600" });
    const size = async () => {
      await postgres.query("VACUUM FULL dlock_leases");
      return Number((await postgres.query("SELECT pg_total_relation_size('dlock_leases') AS size"))[0]?.["size"]);
    };
    const version = async () =>
      `PostgreSQL ${String((await postgres.query("SHOW server_version"))[0]?.["server_version"])}`;
    return { ...basicsOf(postgres), version, size };
  },
  "postgres-flushing": async (): Promise<BenchServer> => {
    const postgres = await startPostgres({ fsync: "on", full_page_writes: "on" });
    const flushes = async () => {
      await delay(sessionExitMs);
      return { flushes: Number((await postgres.query("SELECT wal_sync FROM pg_stat_wal"))[0]?.["wal_sync"]) };
    };
    return { ...basicsOf(postgres), flushes };
  },
  pgbouncer: async (): Promise<BenchServer> => {
    const postgres = await startPostgres();
    const pooler = await startPgbouncer(postgres, { default_pool_size: "20" });
    const stop = async () => {
      await pooler.stop();
      await postgres.stop();
    };
    return { url: pooler.url, stop };
  },
  mariadb: async (): Promise<BenchServer> => {
    const mariadb = await startMariadb({ "max-connections": "600" });
    const size = async () => {
      await mariadb.query("OPTIMIZE TABLE dlock_leases");
      const sql =
        "SELECT data_length + index_length AS size FROM information_schema.tables WHERE table_name = 'dlock_leases'";
      return Number((await mariadb.query(sql))[0]?.["size"]);
    };
    const version = async () =>
      `MariaDB ${String((await mariadb.query("SELECT version() AS version"))[0]?.["version"])}`;
    return { ...basicsOf(mariadb), version, size };
  },
  mysql: async (): Promise<BenchServer> => {
    const mysql = await startMysql();
    const version = async () => `MySQL ${String((await mysql.query("SELECT version() AS version"))[0]?.["version"])}`;
    return { ...basicsOf(mysql), version };
  },
  "mariadb-flushing": async (): Promise<BenchServer> => {
    const mariadb = await startMariadb({ "innodb-flush-log-at-trx-commit": "1", "innodb-doublewrite": "ON" });
    const flushes = async () => ({
      flushes: Number((await mariadb.query("SHOW GLOBAL STATUS LIKE 'Innodb_data_fsyncs'"))[0]?.["Value"]),
    });
    return { ...basicsOf(mariadb), flushes };
  },
  zookeeper: async (): Promise<BenchServer> => {
    const zookeeper = await startZooKeeper(withoutCleanUp);
    const version = async () => `ZooKeeper ${/version: ([\d.]+)/.exec(await zookeeper.say("srvr"))?.[1]}`;
    const size = async () => Number((await zookeeper.counters())["approximate_data_size"]);
    return { ...basicsOf(zookeeper), version, size, cleanUpDelayMs, usage: () => zooKeeperUsage([zookeeper]) };
  },
  "zookeeper-flushing": async (): Promise<BenchServer> => {
    const zookeeper = await startZooKeeper({ ...withoutCleanUp, forceSync: "yes" });
    const flushes = async () => ({ flushes: Number((await zookeeper.counters())["cnt_fsynctime"]) });
    return { ...basicsOf(zookeeper), flushes };
  },
  mongodb: async (): Promise<BenchServer> => {
    const mongodb = await startMongoDB();
    const version = async () => `MongoDB ${String((await mongodb.client.db().admin().buildInfo())["version"])}`;
    const size = async () => Number((await mongodb.client.db().stats())["dataSize"]);
    const flushes = async () => {
      const status = await mongodb.client.db().admin().serverStatus();
      const { log } = status["wiredTiger"] as { readonly log: Readonly<Record<string, number>> };
      return { flushes: Number(log["log sync operations"]) };
    };
    return { ...basicsOf(mongodb), version, size, flushes };
  },
  "mongodb-replica-set": (): Promise<BenchServer> => startMongoDBReplicaSet(),
  "redis-quorum": async (): Promise<BenchServer> => {
    const quorum = await startRedisQuorum(5, { appendonly: "no" });
    await Promise.all([warmSlots(quorum.url), delay(doubtedMs)]);
    return severalServers(quorum, async () => quorum.nodes.slice(0, 2));
  },
  "zookeeper-ensemble": async (): Promise<BenchServer> => {
    const ensemble = await startZooKeeperEnsemble(3, withoutCleanUp);
    const servers = severalServers(ensemble, async () => (await ensemble.followers()).slice(0, 1));
    return { ...servers, cleanUpDelayMs, usage: () => zooKeeperUsage(ensemble.nodes) };
  },
};

/** Starts the server. Only the `flushing` ones wait for the disk, and MongoDB, whose write concern requires it. */
export function startServer(name: ServerName): Promise<BenchServer> {
  return starters[name]();
}

function basicsOf(server: StartedServer): BenchServer {
  const freeze = async (ms: number): Promise<void> => {
    const processes = (server.nodes ?? [server]).flatMap((node) => node.server ?? []);
    await Promise.all(processes.map((each) => each.pause()));
    await delay(ms);
    await Promise.all(processes.map((each) => each.resume()));
  };
  // All subjects lock at ZooKeeper's root, which dlock needs the URL to name.
  const url = server.url.startsWith("zookeeper:") ? `${server.url}/` : server.url;
  return { url, freeze, stop: () => server.stop() };
}

/** `findMinority` resolves with servers that can fail while a majority remains. */
function severalServers(
  servers: StartedServer,
  findMinority: () => Promise<readonly { readonly server: Server }[]>,
): BenchServer {
  let killed: Promise<void> | undefined;
  let paused: readonly Server[] = [];
  const injectFault = async (fault: Load["fault"]): Promise<void> => {
    await Promise.all(paused.map((server) => server.resume()));
    paused = fault === "paused" ? (await findMinority()).map(({ server }) => server) : [];
    await Promise.all(paused.map((server) => server.pause()));
    if (fault !== "killed") return;
    killed ??= findMinority().then(([member]) => member?.server.kill());
    await killed;
  };
  return { ...basicsOf(servers), injectFault };
}
