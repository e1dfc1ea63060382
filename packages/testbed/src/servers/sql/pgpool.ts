import { mkdtemp, chmod, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findLocalEngine } from "../../engine/local-engine.js";
import { Server } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { ensureInstalled } from "../../machine/ensure-installed.js";
import { freePort, loopback } from "../../network/free-port.js";
import { removeFolder } from "../../processes/remove-folder.js";
import { until } from "../../processes/until.js";
import { viaPort } from "./database.js";

/** Pgpool-II in front of a Postgres server. */
export interface Pgpool {
  readonly url: string;
  stop(): Promise<void>;
}

const command = "/usr/sbin/pgpool";

/** Starts Debian's Pgpool-II in front of a Postgres server. `config` has directives as in pgpool.conf. */
export async function startPgpool(
  postgres: { readonly url: string },
  config: Readonly<Record<string, string>> = {},
): Promise<Pgpool> {
  await ensureInstalled({ name: "Pgpool-II", files: [command], apt: ["pgpool2"] });
  const { isPostgresReady } = await import("./postgres-admin.js");
  const { hostname, port: backendPort, username, password } = new URL(postgres.url);
  const port = await freePort();
  const folder = await mkdtemp(join(tmpdir(), "dlock-pgpool-"));
  // When the tests run as root, Pgpool-II runs as another user and needs write access.
  await chmod(folder, 0o777);
  const pidFile = join(folder, "pid");
  const directives = {
    backend_clustering_mode: "streaming_replication",
    listen_addresses: loopback,
    port,
    pcp_listen_addresses: loopback,
    pcp_port: await freePort(),
    socket_dir: ".",
    pcp_socket_dir: ".",
    wd_ipc_socket_dir: ".",
    logdir: ".",
    pid_file_name: pidFile,
    pool_passwd: "",
    allow_clear_text_frontend_auth: "on",
    num_init_children: 16,
    sr_check_user: decodeURIComponent(username),
    sr_check_password: decodeURIComponent(password),
    backend_hostname0: hostname,
    backend_port0: backendPort || 5432,
    backend_weight0: 1,
    ...config,
  };
  const lines = Object.entries(directives).map(([name, value]) => `${name} = '${value}'\n`);
  const program = {
    // `DLOCK_TEST_BACKENDS` has no name for Pgpool-II, so it counts as part of the Postgres backend.
    software: { ...software("postgres"), commands: [command] },
    args: ["-n", "-D", "-f", "pgpool.conf", "-F", "pcp.conf"],
    files: { "pgpool.conf": lines.join(""), "pcp.conf": "" },
  };
  const engine = findLocalEngine(program.software);
  if (engine === undefined) throw new Error(`${command} is not executable.`);
  const url = viaPort(postgres.url, port);
  const server = await Server.start(engine, program, () => isPostgresReady(url));
  const stop = async (): Promise<void> => {
    // SIGKILL would leave its shared memory and its semaphores behind.
    process.kill(Number.parseInt(await readFile(pidFile, "utf8"), 10), "SIGINT");
    const hasExited = async (): Promise<boolean> => !(await server.isRunning());
    await until(hasExited, 30_000, () => "Pgpool-II did not exit");
    await server.stop();
    await removeFolder(folder);
  };
  return { url, stop };
}
