import { randomUUID } from "node:crypto";
import { engineFor } from "../../engine/choose-engine.js";
import { copyOrInitializeData } from "../../engine/data-templates.js";
import type { ServerOptions } from "../../engine/engine.js";
import { recordServer } from "../../engine/run-record.js";
import { externalUrl } from "../../engine/selected-backends.js";
import { Server } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { freePort, loopback } from "../../network/free-port.js";
import { Database } from "./database.js";
import type { StartedDatabase } from "./database.js";

/** Server options as in my.cnf. */
export type MysqlConfig = Readonly<Record<string, string>>;
type Flavour = "mariadb" | "mysql";

const defaults: MysqlConfig = {
  "bind-address": loopback,
  // A socket path must be short, so this one is relative to the data directory.
  socket: "socket",
  "skip-name-resolve": "ON",
  "skip-log-bin": "ON",
  "performance-schema": "OFF",
  "innodb-buffer-pool-size": "32M",
  // Committed data survives SIGKILL, because it has reached the OS even if it is not on disk yet.
  "innodb-flush-log-at-trx-commit": "2",
  "innodb-doublewrite": "OFF",
};

const flavours = {
  mariadb: {
    // The install script breaks on a temporary folder whose path contains spaces.
    initialize: `TMPDIR="$PWD/tmp" "$(dirname "$(readlink -f "$SERVER")")/../bin/mariadb-install-db" --no-defaults --datadir="$PWD/db" --skip-test-db`,
    config: { "innodb-log-file-size": "16M" },
  },
  mysql: {
    initialize: `"$SERVER" --no-defaults --datadir="$PWD/db" --tmpdir="$PWD/tmp" --initialize-insecure`,
    // The default of `secure-file-priv` is a folder that some systems lack.
    config: { mysqlx: "OFF", "secure-file-priv": "NULL" },
  },
} as const satisfies Record<Flavour, { initialize: string; config: MysqlConfig }>;

// The server runs the init file on every start and expects one statement per line. It also deletes all temporary tables
// in its tmpdir, which would crash other servers that shared the folder, so each server gets its own.
const setup = (flavour: Flavour): string => `
mkdir tmp
${copyOrInitializeData(flavour, `mkdir db\n${flavours[flavour].initialize}`)}
# A copy of the template must get a server UUID of its own, or it could not replicate from another copy.
rm -f db/auto.cnf
cat > init.sql <<END
CREATE DATABASE IF NOT EXISTS dlock;
ALTER USER root@localhost IDENTIFIED BY '$PASSWORD';
CREATE USER IF NOT EXISTS dlock@'%' IDENTIFIED BY '$PASSWORD';
GRANT ALL ON *.* TO dlock@'%' WITH GRANT OPTION;
END
printf '[mysqld]\\ndatadir=%s\\ntmpdir=%s\\ninit-file=%s\\n' "$PWD/db" "$PWD/tmp" "$PWD/init.sql" > my.cnf
`;

/** Imports the driver lazily, because tests of other backends do not need it. */
const loadAdmin = () => import("./mysql-admin.js");

/** Returns the server at `DLOCK_TEST_MARIADB_URL` if that is set. Otherwise starts one. */
export const openMariadb = (): Promise<Database> => open("mariadb");
/** Returns the server at `DLOCK_TEST_MYSQL_URL` if that is set. Otherwise starts one. */
export const openMysql = (): Promise<Database> => open("mysql");
/** Starts a MariaDB server. Its data survives `server.restart({ keepData: true })`. */
export const startMariadb = (config: MysqlConfig = {}, options: ServerOptions = {}): Promise<StartedDatabase> =>
  start("mariadb", config, options);
/** Starts a MySQL server. Its data survives `server.restart({ keepData: true })`. */
export const startMysql = (config: MysqlConfig = {}, options: ServerOptions = {}): Promise<StartedDatabase> =>
  start("mysql", config, options);

async function open(flavour: Flavour): Promise<Database> {
  const external = externalUrl(flavour);
  if (external === undefined) return start(flavour, {});
  const { MysqlAdmin } = await loadAdmin();
  const database = new Database(external, new MysqlAdmin(external));
  await database.query("select 1");
  recordServer(flavour, `external server from DLOCK_TEST_${flavour.toUpperCase()}_URL`);
  return database;
}

async function start(
  flavour: Flavour,
  config: MysqlConfig,
  { clock, files, zone }: ServerOptions = {},
): Promise<StartedDatabase> {
  const { isMysqlReady, MysqlAdmin } = await loadAdmin();
  const [port, password] = [await freePort(), randomUUID()];
  const url = `${flavour}://dlock:${password}@${loopback}:${port}/dlock`;
  // Given no certificate, MariaDB 11.4 and later generate one on every start, which takes seconds.
  const plain = flavour === "mariadb" && config["ssl-cert"] === undefined ? { ssl: "OFF" } : {};
  const options = Object.entries({ ...defaults, ...flavours[flavour].config, ...plain, ...config, port: String(port) });
  const program = {
    software: software(flavour),
    args: ["--defaults-file=my.cnf", ...options.map(([name, value]) => `--${name}=${value}`)],
    setup: setup(flavour),
    env: { PASSWORD: password, ...(zone === undefined ? {} : { TZ: zone }) },
    clock,
    files,
  };
  const server = await Server.start(await engineFor(program.software), program, () => isMysqlReady(url));
  return new Database(url, new MysqlAdmin(url), server) as StartedDatabase;
}
