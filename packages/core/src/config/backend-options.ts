// Written by npm run generate from config.schema.json. Do not edit.
import type { Secret } from "../connection/secret.js";

/** The options of the built-in backends. `createLocks` rejects an option that the backend of the URL does not have. */
export interface BackendOptions {
  /**
   * Text before every lock name. Both together are the key in Redis. Default: `"dlock:"`. For `redis:`,
   * `redis+quorum:` URLs.
   */
  readonly namespace?: string | undefined;
  /**
   * fifo: waiters get the lock in the order in which they came. none: the first to ask gets a free lock. Default:
   * `"fifo"`. For `redis:`, `zookeeper:` URLs.
   */
  readonly order?: "fifo" | "none" | undefined;
  /**
   * redisson, redisson-fenced: locks are stored as RLock or RFencedLock of Redisson. Then namespace is empty by
   * default, and order is none. Default: `"dlock"`. For `redis:` URLs.
   */
  readonly layout?: "dlock" | "redisson" | "redisson-fenced" | undefined;
  /**
   * The number of replicas that have to acknowledge a hold before it counts. Default: `0`. For `redis:` URLs.
   */
  readonly replicas?: number | undefined;
  /**
   * ms that the replicas have to acknowledge a hold. Default: `500`. For `redis:` URLs.
   */
  readonly replicaTimeout?: number | undefined;
  /**
   * The client library that makes the connections. Default: ioredis, or node-redis if ioredis is not installed. For
   * `redis:`, `redis+quorum:` URLs.
   *
   * What opens the file. Default: the first package that is installed and works, else the SQLite of Node. For
   * `sqlite:` URLs.
   */
  readonly driver?: "ioredis" | "node-redis" | "better-sqlite3" | "libsql" | "node:sqlite" | undefined;
  /**
   * Options of node:tls for a connection with TLS: ca, cert, key and others. With {}, the server is verified as
   * browsers do it. In a URL of Redis or ZooKeeper: tls=true. For `redis:`, `redis+quorum:`, `zookeeper:`,
   * `postgres:`, `mysql:` URLs.
   */
  readonly tls?: object | undefined;
  /**
   * The password of the user in the URL. In code also a function, which dlock calls before each connect. For `redis:`,
   * `redis+quorum:`, `zookeeper:`, `mongodb:`, `postgres:`, `mysql:` URLs.
   */
  readonly password?: Secret | undefined;
  /**
   * The path of a file with the password, which dlock reads before each connect. For `redis:`, `redis+quorum:`,
   * `zookeeper:`, `mongodb:`, `postgres:`, `mysql:` URLs.
   */
  readonly passwordFile?: string | undefined;
  /**
   * The user at the sentinels. For `redis:` URLs.
   */
  readonly sentinelUsername?: string | undefined;
  /**
   * The password at the sentinels. In code also a function. For `redis:` URLs.
   */
  readonly sentinelPassword?: Secret | undefined;
  /**
   * ms that one call to one member may take. Default: three quarters of the ttl, 1000 at most. For `redis+quorum:`
   * URLs.
   */
  readonly memberTimeout?: number | undefined;
  /**
   * ms of silence after which the servers end the session of a process, and with it all its locks. The servers limit
   * it to 2 to 20 of their ticks. Default: `30000`. For `zookeeper:` URLs.
   */
  readonly sessionTimeout?: number | undefined;
  /**
   * ms of a tick, as in the configuration of the servers. With it, a hold survives a longer disturbance. A value that
   * is too small is unsafe. Default: unknown. For `zookeeper:` URLs.
   */
  readonly tickTime?: number | undefined;
  /**
   * The library that uses the same nodes: InterProcessMutex or InterProcessReadWriteLock of Apache Curator, or kazoo.
   * Default: `"mutex"`. For `zookeeper:` URLs.
   */
  readonly curator?: "mutex" | "read-write" | "kazoo" | undefined;
  /**
   * open: everybody may change the nodes. creator: only clients with the same credentials; the default with sasl.
   * Default: `"open"`. For `zookeeper:` URLs.
   */
  readonly acl?: "open" | "creator" | undefined;
  /**
   * Logs in through SASL with the user and the password. Kerberos is not supported. Default: no SASL. For `zookeeper:`
   * URLs.
   */
  readonly sasl?: "digest-md5" | undefined;
  /**
   * The collection that stores the locks, in the database of the URL. Default: `"dlock"`. For `mongodb:` URLs.
   */
  readonly collection?: string | undefined;
  /**
   * What keeps the lock: a row with a lease, a locked row, or an advisory lock. All processes need the same. Default:
   * `"version"`. For `postgres:`, `mysql:` URLs.
   *
   * The only strategy on SQLite. Default: `"version"`. For `sqlite:` URLs.
   */
  readonly strategy?: "version" | "for-update" | "advisory" | undefined;
  /**
   * The table of the locks. The names of further tables begin with it. Default: `"dlock_leases"`. For `postgres:`,
   * `mysql:`, `sqlite:` URLs.
   */
  readonly table?: string | undefined;
  /**
   * The schema of the table. Default: the one on the search path that has the table, otherwise the first one. For
   * `postgres:` URLs.
   *
   * The database of the table. Default: the database in the URL. For `mysql:` URLs.
   *
   * The only schema of a file. Default: `"main"`. For `sqlite:` URLs.
   */
  readonly schema?: string | undefined;
  /**
   * The largest number of connections for locks. Default: 4 with the strategy version, otherwise 20. For `postgres:`,
   * `mysql:` URLs.
   */
  readonly connections?: number | undefined;
  /**
   * With the strategy advisory: numeric makes the key the id of the lock, to share it with plain SQL. The key "42" is
   * pg_advisory_lock(42), and "7,42" is pg_advisory_lock(7, 42). Default: `"hashed"`. For `postgres:` URLs.
   */
  readonly keys?: "hashed" | "numeric" | undefined;
  /**
   * With the strategy version: a release wakes waiters through NOTIFY, so they poll only every 2 seconds as a
   * fallback. Default: `false`. For `postgres:` URLs.
   */
  readonly notify?: boolean | undefined;
  /**
   * With the strategy version: waiters for an exclusive lock are served in order. false is faster for holds of about 1
   * ms. Default: `true`. For `postgres:`, `mysql:` URLs.
   */
  readonly queue?: boolean | undefined;
}
