import { workloads } from "../workloads/all-workloads.js";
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
const network = ["network-1", "network-64", "network-contended"];
const uncontended = ["first-lock", "uncontended-1", "uncontended-8", "uncontended-32"];
const severalServers = ["uncontended-1", "uncontended-8", "faulty-8"];

const redisWorkloads = workloads
  .map(({ name }) => name)
  .filter(
    (name) => !["uncontended-32", "clients-16-long", "paused-1", "faulty-8", ...requests, ...network].includes(name),
  );

/** All comparisons, in the order in which they run. */
export const comparisons: readonly Comparison[] = [
  {
    name: "memory",
    title: "Memory",
    server: "memory",
    workloads: [
      "first-lock",
      "cold",
      "uncontended-1",
      "uncontended-64",
      "callers-64",
      "callers-1000",
      "holds-10000",
      "waiters-10000",
    ],
    subjects: [peer("async-mutex", () => import("./memory/async-mutex.js")), dlock()],
  },
  {
    name: "redis",
    title: "Redis",
    server: "redis",
    workloads: redisWorkloads,
    subjects: [
      bare("SET NX PX + Lua delete", () => import("./redis/bare.js")),
      subject("scripts of dlock, by hand", "scripts", () => import("./redis/bare-scripts.js")),
      dlock(),
      peer("redlock 4", () => import("./redis/redlock-4.js")),
      peer("redlock 5", () => import("./redis/redlock-5.js")),
      peer("redis-semaphore", () => import("./redis/redis-semaphore.js")),
      peer("verrou", () => import("./redis/verrou.js")),
      peer("redlock-universal", () => import("./redis/redlock-universal.js")),
    ],
  },
  {
    name: "redis-network",
    title: "Redis",
    server: "redis",
    workloads: network,
    subjects: [
      bare("SET NX PX + Lua delete", () => import("./redis/bare.js")),
      dlock(),
      peer("verrou", () => import("./redis/verrou.js")),
      peer("redlock 5", () => import("./redis/redlock-5.js")),
      peer("redis-semaphore", () => import("./redis/redis-semaphore.js")),
      ...onJvm("Redisson", "redisson"),
      ...onJvm("Redisson, fair", "redisson-fair"),
    ],
  },
  {
    name: "redis-quorum",
    title: "Redis, quorum of five",
    server: "redis-quorum",
    workloads: [...severalServers, ...network, "paused-1"],
    subjects: [
      // redlock 5 keeps a minority of the servers between its retries, so a split vote blocks all waiters for the ttl.
      { ...peer("redlock 5", () => import("./redis/redlock-5.js")), toleratesFaults: false, canWait: false },
      { ...peer("redis-semaphore", () => import("./redis/redis-semaphore.js")), toleratesFaults: false },
      dlock(),
    ],
  },
  {
    name: "redisson",
    title: "Redis, compared with Redisson",
    server: "redis",
    workloads: ["uncontended-1", "uncontended-64", "clients-16"],
    subjects: [dlock(), ...onJvm("Redisson", "redisson"), ...onJvm("Redisson, fair", "redisson-fair")],
  },
  {
    name: "redis-handoff",
    title: "Redis, local hand-offs",
    server: "redis",
    workloads: ["callers-64"],
    subjects: [
      dlock(),
      dlockWithHandoff(),
      peer("redlock 5", () => import("./redis/redlock-5.js")),
      peer("redis-semaphore", () => import("./redis/redis-semaphore.js")),
    ],
  },
  {
    name: "striped",
    title: "Redis, one hot resource in stripes",
    server: "redis",
    workloads: ["clients-16-long"],
    subjects: [stripes(1), stripes(2), stripes(5), stripes(10)],
  },
  {
    name: "postgres-version",
    title: "PostgreSQL, version",
    server: "postgres",
    workloads: [...uncontended, ...network, "clients-16", "callers-64"],
    subjects: [bare("upsert + delete", lease), dlock("?strategy=version")],
  },
  {
    name: "postgres-handoff",
    title: "PostgreSQL, version, local hand-offs",
    server: "postgres",
    workloads: ["callers-64"],
    subjects: [dlock("?strategy=version"), dlockWithHandoff("?strategy=version")],
  },
  {
    name: "postgres-order",
    title: "PostgreSQL, waiters with and without a queue",
    server: "postgres",
    workloads: ["clients-16", "clients-16-long", "callers-64"],
    subjects: [
      dlock("?queue=false", "version, no queue"),
      dlock("", "version"),
      dlock("?notify=true", "version, notify"),
      dlock("?strategy=advisory", "advisory"),
    ],
  },
  {
    name: "postgres-for-update",
    title: "PostgreSQL, for-update",
    server: "postgres",
    workloads: [...uncontended, "network-1"],
    subjects: [bare("begin + select for update + commit", forUpdate, true), dlock("?strategy=for-update")],
  },
  {
    name: "postgres-advisory",
    title: "PostgreSQL, advisory",
    server: "postgres",
    workloads: [...uncontended, "network-1"],
    subjects: [bare("advisory lock + unlock", advisory, true), dlock("?strategy=advisory")],
  },
  {
    name: "transactions",
    title: "PostgreSQL, a lock in each transaction",
    server: "postgres",
    workloads: requests,
    subjects: transactions,
  },
  {
    name: "transactions-pgbouncer",
    title: "PostgreSQL behind pgbouncer, a lock in each transaction",
    server: "pgbouncer",
    workloads: requests,
    subjects: transactions,
  },
  {
    name: "mariadb-version",
    title: "MariaDB, version",
    server: "mariadb",
    workloads: [...uncontended, ...network, "clients-16", "callers-64"],
    subjects: [bare("upsert + delete", lease), dlock("?strategy=version")],
  },
  {
    name: "mariadb-order",
    title: "MariaDB, waiters with and without a queue",
    server: "mariadb",
    workloads: ["clients-16", "clients-16-long", "callers-64"],
    subjects: [
      dlock("?queue=false", "version, no queue"),
      dlock("", "version"),
      dlock("?strategy=advisory", "advisory"),
    ],
  },
  {
    name: "mariadb-for-update",
    title: "MariaDB, for-update",
    server: "mariadb",
    workloads: [...uncontended, "network-1"],
    subjects: [bare("begin + select for update + commit", forUpdate, true), dlock("?strategy=for-update")],
  },
  {
    name: "mariadb-advisory",
    title: "MariaDB, advisory",
    server: "mariadb",
    workloads: [...uncontended, "network-1"],
    subjects: [bare("GET_LOCK + RELEASE_LOCK", advisory, true), dlock("?strategy=advisory")],
  },
  {
    name: "sqlite",
    title: "SQLite",
    server: "sqlite",
    workloads: ["uncontended-1", "uncontended-64", "callers-64", "first-lock"],
    subjects: [bare("two statements", () => import("./sql/sqlite.js")), dlock()],
  },
  {
    name: "zookeeper",
    title: "ZooKeeper",
    server: "zookeeper",
    workloads: ["uncontended-1", "uncontended-64", ...network, "clients-16", "callers-64", "first-lock"],
    subjects: [
      bare("create + getChildren + delete", () => import("./zookeeper/bare.js")),
      dlock(),
      ...onJvm("Curator", "curator"),
    ],
  },
  {
    name: "zookeeper-ensemble",
    title: "ZooKeeper, three servers",
    server: "zookeeper-ensemble",
    workloads: severalServers,
    subjects: [dlock()],
  },
  {
    name: "zookeeper-handoff",
    title: "ZooKeeper, local hand-offs",
    server: "zookeeper",
    workloads: ["callers-64"],
    subjects: [dlock(), dlockWithHandoff()],
  },
  {
    name: "mongodb",
    title: "MongoDB",
    server: "mongodb",
    workloads: ["uncontended-1", "uncontended-64", ...network, "clients-16", "callers-64", "holds-10000", "first-lock"],
    subjects: [bare("insert + delete", () => import("./mongodb/bare.js")), dlock()],
  },
  {
    name: "mongodb-replica-set",
    title: "MongoDB, three members",
    server: "mongodb-replica-set",
    workloads: ["uncontended-1", "uncontended-64", "clients-16"],
    subjects: [bare("insert + delete", () => import("./mongodb/bare.js")), dlock()],
  },
];
