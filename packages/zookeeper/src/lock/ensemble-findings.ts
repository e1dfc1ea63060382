import type { Finding, LockStatus } from "@dlock/core";
import type { EnsembleAddress } from "../config/url.js";
import { requestStatus } from "../client/transport/server-probe.js";

/**
 * Reports each server's version and mode, locks at the root, and each lock that is held by a non-ephemeral node and so
 * never expires.
 */
export async function diagnoseEnsemble(
  { servers, tls }: EnsembleAddress,
  chroot: string,
  locks: AsyncIterable<LockStatus>,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  // The status command is sent in plaintext, so skip it if the servers use TLS.
  for (const server of tls === undefined ? servers : []) {
    const reply = String((await requestStatus(server)) ?? "");
    const name = `${server.host}:${server.port}`;
    const [, version] = /^Zookeeper version: ([\d.]+)/.exec(reply) ?? [];
    const [, mode] = /^Mode: ([\w-]+)/m.exec(reply) ?? [];
    const unknown = `${name} does not report its status. Start the server, or add srvr to its 4lw.commands.whitelist`;
    findings.push(
      version === undefined || mode === undefined
        ? { check: "version", level: "warn", message: unknown }
        : { check: "version", level: "ok", message: `${name}: ZooKeeper ${version}, ${mode}` },
    );
  }
  if (chroot === "") {
    const message =
      "at the root, every key stays in the server's memory until it restarts. Move the locks to a path such as /locks with migrate";
    findings.push({ check: "configuration", level: "warn", message });
  }
  for await (const { key, holders } of locks) {
    if (!holders.some(({ expiresIn }) => expiresIn === Number.POSITIVE_INFINITY)) continue;
    const message = `"${key}" is held by a node without a session, so the lock never expires. Release it by force`;
    findings.push({ check: "nodes", level: "fail", message });
  }
  return findings;
}
