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
import type { Load } from "../workloads/workload.js";
import { liveJavaHeap } from "./child-usage.js";
import { redisUsage, type Usage } from "./redis-usage.js";

/** A server that the testbed starts, or what is none: a file, the process itself. */
export type ServerName = keyof typeof starters;

/** The server of a comparison. */
export interface BenchServer {
  readonly url: string;
  /** Resolves with a URL that leads there through a link on which every request takes `ms` longer. */
  delayed?(ms: number): Promise<string>;
  /** Brings the fault about, on several servers. A pause lasts until the next call. */
  disturb?(fault: Load["fault"]): Promise<void>;
  /** Resolves with what the server has done since it started. */
  usage?(): Promise<Usage>;
  /** Resolves with the bytes that its data take. */
  size?(): Promise<number>;
  /** Resolves with the name and version of the program. */
  version?(): Promise<string>;
  stop(): unknown;
}

interface Linked {
  readonly url: string;
  link(): Promise<{ readonly url: string; delay(ms: number, direction: "requests"): void }>;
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
    return { ...behindLinks(redis), version, size, usage: () => redisUsage(redis) };
  },
  postgres: async (): Promise<BenchServer> => {
    const postgres = await startPostgres({ max_connections: "600" });
    const size = async () =>
      Number((await postgres.query("SELECT pg_total_relation_size('dlock_leases') AS size"))[0]?.["size"]);
    const version = async () =>
      `PostgreSQL ${String((await postgres.query("SHOW server_version"))[0]?.["server_version"])}`;
    return { ...behindLinks(postgres), version, size };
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
    return { ...behindLinks(mariadb), version, size };
  },
  zookeeper: async (): Promise<BenchServer> => {
    const zookeeper = await startZooKeeper();
    const version = async () => `ZooKeeper ${/version: ([\d.]+)/.exec(await zookeeper.say("srvr"))?.[1]}`;
    return { ...behindLinks(zookeeper), version, size: liveJavaHeap };
  },
  mongodb: async (): Promise<BenchServer> => {
    const mongodb = await startMongoDB();
    const version = async () => `MongoDB ${String((await mongodb.client.db().admin().buildInfo())["version"])}`;
    return { ...behindLinks(mongodb), version };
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

/** Starts the server. Only MongoDB waits for the disk, because the write concern of its locks demands that. */
export function startServer(name: ServerName): Promise<BenchServer> {
  return starters[name]();
}

function behindLinks(server: Linked): BenchServer {
  const links = new Map<number, string>();
  return {
    url: server.url,
    delayed: async (ms) => {
      let url = links.get(ms);
      if (url === undefined) {
        const link = await server.link();
        link.delay(ms, "requests");
        links.set(ms, (url = link.url));
      }
      return url;
    },
    stop: () => server.stop(),
  };
}

/** `find`: resolves with those that a majority can spare. */
function severalServers(
  servers: { readonly url: string; stop(): Promise<void> },
  find: () => Promise<readonly { readonly server: Server }[]>,
): BenchServer {
  let killed: Promise<void> | undefined;
  let paused: readonly Server[] = [];
  const disturb = async (fault: Load["fault"]): Promise<void> => {
    await Promise.all(paused.map((server) => server.resume()));
    paused = fault === "paused" ? (await find()).map(({ server }) => server) : [];
    await Promise.all(paused.map((server) => server.pause()));
    if (fault === "killed") await (killed ??= find().then(([member]) => member?.server.kill()));
  };
  return {
    url: servers.url,
    disturb,
    stop: () => servers.stop(),
  };
}
