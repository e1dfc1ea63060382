import { existsSync } from "node:fs";
import { hasApt } from "../../machine/apt.js";
import { ensureInstalled } from "../../machine/ensure-installed.js";
import { freePort, loopback } from "../../network/free-port.js";
import type { MysqlConfig } from "./mysql.js";

const library = "/usr/lib/galera/libgalera_smm.so";

/**
 * Returns options that run MariaDB as a single-node Galera cluster, or `undefined` if the Galera library is missing and
 * cannot be installed.
 */
export async function galeraConfig(): Promise<MysqlConfig | undefined> {
  if (!existsSync(library) && (!hasApt() || process.getuid?.() !== 0)) return undefined;
  await ensureInstalled({ name: "Galera", files: [library], apt: ["galera-4"] });
  return {
    "wsrep-on": "ON",
    "wsrep-provider": library,
    "wsrep-cluster-address": "gcomm://",
    "wsrep-node-address": loopback,
    "wsrep-provider-options": `gmcast.listen_addr=tcp://${loopback}:${await freePort()}`,
    "binlog-format": "ROW",
    "innodb-autoinc-lock-mode": "2",
  };
}
