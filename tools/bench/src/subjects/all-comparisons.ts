import type { Comparison } from "./comparison.js";
import { dlock, dlockWithHandoff } from "./dlock.js";
import { onJvm } from "./jvm.js";
import { stripes } from "./stripes.js";
import type { NodeSubject, Subject } from "./subject.js";

type Module = () => Promise<{ readonly open: Awaited<ReturnType<NodeSubject["load"]>> }>;
const subject = (name: string, kind: Subject["kind"], module: Module, canWait = true): Subject => ({
  name,
  kind,
  canWait,
  load: async () => (await module()).open,
});
const bare = (name: string, module: Module, canWait = false) => subject(name, "bare", module, canWait);
const peer = (name: string, module: Module) => subject(name, "peer", module);

const lease = () => import("./sql/lease.js");
const forUpdate = () => import("./sql/for-update.js");
const advisory = () => import("./sql/advisory.js");
const inTransaction = (name: string, kind: "bare" | "dlock", load: NodeSubject["load"]): Subject => ({
  name,
  kind,
  load,
});
const transactions = [
  inTransaction(
    "the same work without a lock",
    "bare",
    async () => (await import("./sql/transactions.js")).openUnlocked,
  ),
  inTransaction("lockInTransaction", "dlock", async () => (await import("./sql/transactions.js")).openInside),
  inTransaction(
    "a lock before the connection",
    "dlock",
    async () => (await import("./sql/transactions.js")).openBefore,
  ),
] as const;
const requests = ["requests-25", "requests-100"];
const loopback = ["uncontended-1", "uncontended-64"];
const uncontended = ["network-1", "network-64", "round-trips"];
const contended = ["network-contended", "clients-16"];
const tuning = [
  "first-lock",
  "cold",
  "uncontended-1",
  "uncontended-8",
  "uncontended-32",
  "uncontended-64",
  "network-256",
  "network-reused",
  "network-own-waiters",
  "clients-16",
  "callers-64",
  "callers-1000",
  "holds-10000",
  "waiters-10000",
];

const bareRedis = bare("SET NX PX + Lua delete", () => import("./redis/bare.js"));
const bareMongoDB = bare("insert + delete", () => import("./mongodb/bare.js"));
const bareAdvisory = bare("Hand-written advisory lock", advisory, true);
const redlock5 = peer("redlock 5", () => import("./redis/redlock-5.js"));
const redisSemaphore = peer("redis-semaphore", () => import("./redis/redis-semaphore.js"));
const verrou = peer("verrou", () => import("./redis/verrou.js"));
const curator = onJvm("Curator", "curator");
const withSetting = (setting: string): Subject => dlock(`?${setting}`, `dlock, ${setting.replace("strategy=", "")}`);
const sqlStrategies = [dlock(), withSetting("strategy=for-update"), withSetting("strategy=advisory")] as const;

/** Returns the comparison for a hot key with several callers in each process. */
function asService(server: Comparison["server"], title: string, others: readonly Subject[]): Comparison {
  const workloads = ["service", "service-short"];
  return { name: `${server}-service`, title, server, workloads, subjects: [dlock(), dlockWithHandoff(4), ...others] };
}

function onSql(server: "postgres" | "mariadb", title: string): readonly Comparison[] {
  const strategy = (name: string, baseline: Subject, workloads: readonly string[]): Comparison => ({
    name: `${server}-${name}`,
    title: `${title}, ${name}`,
    server,
    workloads,
    extras:
      name === "version" ? tuning : ["first-lock", "uncontended-1", "uncontended-8", "uncontended-32", "network-1"],
    subjects: [baseline, dlock(`?strategy=${name}`)],
  });
  return [
    strategy("version", bare("upsert + delete", lease), uncontended),
    strategy("for-update", bare("insert + begin + select for update + commit", forUpdate, true), ["round-trips"]),
    strategy("advisory", bareAdvisory, ["round-trips"]),
    {
      name: `${server}-order`,
      title,
      server,
      workloads: contended,
      extras: ["clients-16-long", "callers-64"],
      subjects: [...sqlStrategies, withSetting("queue=false"), bareAdvisory],
    },
    asService(server, title, [bareAdvisory]),
    {
      name: `${server}-flushes`,
      title,
      server: `${server}-flushing`,
      workloads: ["cold"],
      subjects: [...sqlStrategies, bareAdvisory],
    },
  ];
}

/** All comparisons, in the order in which they run. */
export const comparisons: readonly Comparison[] = [
  {
    name: "memory",
    title: "Memory",
    server: "memory",
    workloads: [],
    extras: tuning,
    subjects: [peer("async-mutex", () => import("./memory/async-mutex.js")), dlock()],
  },
  {
    name: "redis",
    title: "Redis",
    server: "redis",
    workloads: [...loopback, ...uncontended, ...contended],
    subjects: [
      bareRedis,
      dlock(),
      verrou,
      redlock5,
      redisSemaphore,
      ...onJvm("Redisson", "redisson"),
      ...onJvm("Redisson, fair", "redisson-fair"),
    ],
  },
  {
    name: "redis-tuning",
    title: "Redis, all Node libraries",
    server: "redis",
    workloads: [],
    extras: [...tuning, "callers-64-hold", "readers-16", "processes-8", "holds-1000", "waiters-1000"],
    subjects: [
      bareRedis,
      subject("scripts of dlock, by hand", "scripts", () => import("./redis/bare-scripts.js")),
      dlock(),
      peer("redlock 4", () => import("./redis/redlock-4.js")),
      redlock5,
      redisSemaphore,
      verrou,
      peer("redlock-universal", () => import("./redis/redlock-universal.js")),
    ],
  },
  {
    name: "redis-quorum",
    title: "Redis, quorum of five",
    server: "redis-quorum",
    workloads: [...uncontended, "network-contended"],
    extras: ["uncontended-1", "uncontended-8", "paused-1", "faulty-8"],
    subjects: [
      // redlock 5 keeps a minority of the servers between its retries, so a split vote blocks all waiters for the ttl.
      { ...redlock5, toleratesFaults: false, canWait: false },
      { ...redisSemaphore, toleratesFaults: false },
      dlock(),
    ],
  },
  asService("redis", "Redis", [verrou, redlock5, redisSemaphore]),
  asService("redis-quorum", "Redis, quorum of five", [redisSemaphore]),
  {
    name: "redis-handoff",
    title: "Redis, local hand-offs",
    server: "redis",
    workloads: [],
    extras: ["callers-64"],
    subjects: [dlock(), dlockWithHandoff(32)],
  },
  {
    name: "redis-sets",
    title: "Redis, sets of keys",
    server: "redis",
    workloads: [],
    extras: ["set-2", "set-12", "set-200", "transfers", "transfers-far"],
    subjects: [dlock()],
  },
  {
    name: "striped",
    title: "Redis, one hot resource in stripes",
    server: "redis",
    workloads: ["network-burst"],
    extras: ["clients-16-long"],
    subjects: [dlock(), stripes(10)],
  },
  ...onSql("postgres", "PostgreSQL"),
  {
    name: "postgres-pair",
    title: "PostgreSQL, two processes",
    server: "postgres",
    workloads: [],
    extras: ["pair", "pair-short"],
    subjects: [bareAdvisory, dlock()],
  },
  {
    name: "postgres-notify",
    title: "PostgreSQL",
    server: "postgres",
    workloads: [],
    extras: ["network-long-holds"],
    subjects: [dlock(), withSetting("notify=true")],
  },
  {
    name: "postgres-handoff",
    title: "PostgreSQL, version, local hand-offs",
    server: "postgres",
    workloads: [],
    extras: ["callers-64"],
    subjects: [dlock("?strategy=version"), dlockWithHandoff(32, "?strategy=version")],
  },
  {
    name: "transactions",
    title: "PostgreSQL, a lock in each transaction",
    server: "postgres",
    workloads: [],
    extras: requests,
    subjects: transactions,
  },
  {
    name: "transactions-pgbouncer",
    title: "PostgreSQL behind pgbouncer, a lock in each transaction",
    server: "pgbouncer",
    workloads: [],
    extras: requests,
    subjects: transactions,
  },
  ...onSql("mariadb", "MariaDB"),
  {
    name: "mysql-version",
    title: "MySQL, version",
    server: "mysql",
    workloads: ["network-1", "network-64"],
    extras: tuning,
    subjects: [bare("upsert + delete", lease), dlock()],
  },
  {
    name: "sqlite",
    title: "SQLite",
    server: "sqlite",
    workloads: loopback,
    extras: tuning,
    subjects: [
      bare("two statements", () => import("./sql/sqlite.js")),
      peer("verrou", () => import("./sql/verrou.js")),
      peer("proper-lockfile", () => import("./sql/proper-lockfile.js")),
      // The workspace has libsql, which dlock would prefer to the driver that comes with Node.
      dlock("?driver=node:sqlite"),
    ],
  },
  {
    name: "zookeeper",
    title: "ZooKeeper",
    server: "zookeeper",
    workloads: [...uncontended, ...contended],
    extras: tuning,
    subjects: [bare("create + delete", () => import("./zookeeper/bare.js")), dlock(), ...curator],
  },
  {
    name: "zookeeper-ensemble",
    title: "ZooKeeper, three servers",
    server: "zookeeper-ensemble",
    workloads: [],
    extras: ["uncontended-1", "uncontended-8", "network-contended", "faulty-8"],
    subjects: [dlock(), ...curator],
  },
  asService("zookeeper", "ZooKeeper", []),
  {
    name: "zookeeper-flushes",
    title: "ZooKeeper",
    server: "zookeeper-flushing",
    workloads: ["cold"],
    subjects: [dlock()],
  },
  {
    name: "zookeeper-handoff",
    title: "ZooKeeper, local hand-offs",
    server: "zookeeper",
    workloads: [],
    extras: ["callers-64"],
    subjects: [dlock(), dlockWithHandoff(32)],
  },
  {
    name: "mongodb",
    title: "MongoDB",
    server: "mongodb",
    workloads: ["cold", ...uncontended, "network-contended"],
    extras: tuning,
    subjects: [bareMongoDB, dlock()],
  },
  asService("mongodb", "MongoDB", []),
  {
    name: "mongodb-replica-set",
    title: "MongoDB, three members",
    server: "mongodb-replica-set",
    workloads: [],
    extras: ["uncontended-1", "uncontended-64", "clients-16"],
    subjects: [bareMongoDB, dlock()],
  },
];
