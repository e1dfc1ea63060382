/**
 * The rows of the table in SUPPORT.md.
 *
 * - `runs`: the versions to test, from the oldest that a registry offers to the newest.
 * - `unavailable`: supported versions for which no registry offers a binary.
 * - `byOtherTests`: the tested versions of software that has no `runs`.
 */
export const supported = [
  { name: "Node", range: "26 and later", runs: ["26.0.0", "26"] },
  { name: "Redis", backend: "redis", range: "6.2 and later", runs: ["6.2.5", "newest"] },
  { name: "Valkey", backend: "redis", range: "all", runs: ["9.0.3", "newest"], unavailable: "before 9.0" },
  { name: "PostgreSQL", backend: "postgres", range: "14 and later", runs: ["14.1", "newest"] },
  {
    name: "pgbouncer",
    range: "all; 1.18 has [a defect](packages/sql/LAYOUT.md#rare-limits)",
    byOtherTests: "1.18, 1.26",
  },
  {
    name: "MySQL",
    backend: "mysql",
    range: "8.0.4 and later",
    runs: ["8.0.19", "newest"],
    unavailable: "before 8.0.19",
  },
  {
    name: "MariaDB",
    backend: "mariadb",
    range: "10.6 and later",
    runs: ["10.11.5", "11.4.5"],
    unavailable: "before 10.11, after 11.8",
  },
  { name: "ZooKeeper", backend: "zookeeper", range: "3.6 and later", runs: ["3.6.4", "newest"] },
  { name: "MongoDB", backend: "mongodb", range: "5.0 and later", runs: ["5.0.3", "newest"] },
  {
    name: "SQLite",
    range: "the one in Node, libsql 0.5 or better-sqlite3 12.10 to 13",
    byOtherTests: "libsql 0.5.29, better-sqlite3 12.10.0 and 13.3.0, Node 26",
  },
];
