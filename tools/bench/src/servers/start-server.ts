import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Server,
  startMariadb,
  startMongoDB,
  startMongoDBReplicaSet,
  startPgbouncer,
  startPostgres,
  startRedis,
  startRedisQuorum,
  startZooKeeper,
  startZooKeeperEnsemble,
} from "@dlock/testbed";
import type { Figures } from "../report/figures.js";
import type { Load } from "../workloads/workload.js";
import { liveJavaHeap } from "./child-usage.js";
import { redisUsage } from "./redis-usage.js";

/** The name of a backend. The testbed starts a server for all except `memory` and `sqlite`. */
export type ServerName = keyof typeof starters;

/** The server of a comparison. */
export interface BenchServer {
  readonly url: string;
  /** Injects a fault into a backend with several servers. A pause lasts until the next call. */
  injectFault?(fault: Load["fault"]): Promise<void>;
  /** Resolves with the server's counters, which only grow. */
  usage?(): Promise<Figures>;
  /** Resolves with the size of the server's data in bytes. */
  size?(): Promise<number>;
  /** Resolves with the server's name and version. */
  version?(): Promise<string>;
  stop(): unknown;
}

interface StartedServer {
  readonly url: string;
  stop(): Promise<void>;
}

const starters = {
  memory: async (): Promise<BenchServer> => ({ url: "memory:bench", stop: () => {} }),
  sqlite: async (): Promise<BenchServer> => {
    const folder = mkdtempSync(join(tmpdir(), "dlock-bench-"));
    return { url: `sqlite:${join(folder, "locks.db")}`, stop: () => rmSync(folder, { recursive: true }) };
  },
  redis: async (): Promise<BenchServer> => {
    const redis = await startRedis({ appendonly: "no" });
    const version = async () => `Redis ${(await redis.info("server"))["redis_version"]}`;
    const size = async () => Number((await redis.info("memory"))["used_memory"]);
    return { ...basicsOf(redis), version, size, usage: () => redisUsage(redis) };
  },
  postgres: async (): Promise<BenchServer> => {
    const postgres = await startPostgres({ max_connections: "600" });
    const size = async () =>
      Number((await postgres.query("SELECT pg_total_relation_size('dlock_leases') AS size"))[0]?.["size"]);
    const version = async () =>
      `PostgreSQL ${String((await postgres.query("SHOW server_version"))[0]?.["server_version"])}`;
    return { ...basicsOf(postgres), version, size };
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
      await mariadb.query("ANALYZE TABLE dlock_leases");
      const sql =
        "SELECT data_length + index_length AS size FROM information_schema.tables WHERE table_name = 'dlock_leases'";
      return Number((await mariadb.query(sql))[0]?.["size"]);
    };
    const version = async () =>
      `MariaDB ${String((await mariadb.query("SELECT version() AS version"))[0]?.["version"])}`;
    return { ...basicsOf(mariadb), version, size };
  },
  zookeeper: async (): Promise<BenchServer> => {
    const zookeeper = await startZooKeeper();
    const version = async () => `ZooKeeper ${/version: ([\d.]+)/.exec(await zookeeper.say("srvr"))?.[1]}`;
    const usage = async () => ({ requests: (await zookeeper.counters())["packets_received"] ?? Number.NaN });
    return { ...basicsOf(zookeeper), version, usage, size: liveJavaHeap };
  },
  mongodb: async (): Promise<BenchServer> => {
    const mongodb = await startMongoDB();
    const version = async () => `MongoDB ${String((await mongodb.client.db().admin().buildInfo())["version"])}`;
    return { ...basicsOf(mongodb), version };
  },
  "mongodb-replica-set": (): Promise<BenchServer> => startMongoDBReplicaSet(),
  "redis-quorum": async (): Promise<BenchServer> => {
    const quorum = await startRedisQuorum(5, { appendonly: "no" });
    return severalServers(quorum, async () => quorum.nodes.slice(0, 2));
  },
  "zookeeper-ensemble": async (): Promise<BenchServer> => {
    const ensemble = await startZooKeeperEnsemble();
    return severalServers(ensemble, async () => (await ensemble.followers()).slice(0, 1));
  },
};

/** Starts the server. Only MongoDB waits for the disk, because the write concern of its locks requires it. */
export function startServer(name: ServerName): Promise<BenchServer> {
  return starters[name]();
}

function basicsOf(server: StartedServer): BenchServer {
  return { url: server.url, stop: () => server.stop() };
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
