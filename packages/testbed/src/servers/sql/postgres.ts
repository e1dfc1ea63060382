import { createHash, randomUUID } from "node:crypto";
import { engineFor } from "../../engine/choose-engine.js";
import { copyOrInitializeData } from "../../engine/data-templates.js";
import type { Program, ServerOptions } from "../../engine/engine.js";
import { recordServer } from "../../engine/run-record.js";
import { externalUrl } from "../../engine/selected-backends.js";
import { Server } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { freePort, loopback } from "../../network/free-port.js";
import { Database } from "./database.js";
import type { StartedDatabase } from "./database.js";

/** Directives, as in postgresql.conf. */
export type PostgresConfig = Readonly<Record<string, string>>;

const defaults: PostgresConfig = {
  listen_addresses: loopback,
  unix_socket_directories: "",
  // Committed data survives SIGKILL, because it has reached the OS even if it is not on disk yet.
  fsync: "off",
  full_page_writes: "off",
  shared_buffers: "16MB",
  // This keeps dynamic shared memory in the data directory, so removing the directory frees it.
  dynamic_shared_memory_type: "mmap",
};

const tools = `"$(dirname "$(readlink -f "$SERVER")")"`;
const copyPrimary = `${tools}/pg_basebackup -d "$PRIMARY" -D db --write-recovery-conf --checkpoint=fast --no-sync`;
const initdb = `${tools}/initdb -D db -U postgres -A password --pwfile=password -E UTF8 --locale=C -N`;
const createData = `
printf %s "$PASSWORD" > password
${copyOrInitializeData("postgres", initdb)}
printf "alter user postgres password '%s'" "$HASH" | "$SERVER" --single -D db postgres > /dev/null
`;

// A killed server leaks a small shared memory segment, and the system allows only a few thousand of them. The segment's
// id is the last word on line 7 of postmaster.pid.
const undo = `[ ! -f db/postmaster.pid ] || ipcrm -m "$(sed -n '7s/.* //p' db/postmaster.pid)"`;

/** Imports the driver lazily, because tests of other backends do not need it. */
const loadAdmin = () => import("./postgres-admin.js");

/** Returns the server at `DLOCK_TEST_POSTGRES_URL` if that is set. Otherwise starts one. */
export async function openPostgres(): Promise<Database> {
  const external = externalUrl("postgres");
  if (external === undefined) return startPostgres();
  const { PostgresAdmin } = await loadAdmin();
  const postgres = new Database(external, new PostgresAdmin(external));
  await postgres.query("select 1");
  recordServer("postgres", "external server from DLOCK_TEST_POSTGRES_URL");
  return postgres;
}

/** Starts a server. Its data survives `server.restart({ keepData: true })`. */
export function startPostgres(config: PostgresConfig = {}, options: ServerOptions = {}): Promise<StartedDatabase> {
  const password = randomUUID();
  // Use MD5, because SCRAM costs the server 4,096 hash rounds per login and the tests log in thousands of times.
  const env = { PASSWORD: password, HASH: `md5${createHash("md5").update(`${password}postgres`).digest("hex")}` };
  return start(config, password, { setup: createData, env, clock: options.clock, files: options.files });
}

/** Starts a streaming standby from a base backup of `primary`. */
export function startPostgresStandby(primary: Database, config: PostgresConfig = {}): Promise<StartedDatabase> {
  return start(config, new URL(primary.url).password, { setup: copyPrimary, env: { PRIMARY: primary.url } });
}

async function start(
  config: PostgresConfig,
  password: string,
  details: Pick<Program, "setup" | "env" | "clock" | "files">,
): Promise<StartedDatabase> {
  const { isPostgresReady, PostgresAdmin } = await loadAdmin();
  const port = await freePort();
  const url = `postgres://postgres:${password}@${loopback}:${port}/postgres`;
  const directives = Object.entries({ ...defaults, ...config, port: String(port) });
  const args = ["-D", "db", ...directives.flatMap(([name, value]) => ["-c", `${name}=${value}`])];
  const program = { software: software("postgres"), args, undo, ...details };
  const server = await Server.start(await engineFor(program.software), program, () => isPostgresReady(url));
  return new Database(url, new PostgresAdmin(url), server) as StartedDatabase;
}
