import type { Address } from "@dlock/core/adapter";

/** Identifies a server within a deployment: `host:port` in a cluster, and `""` otherwise. */
export type ServerName = string;

export function nameOf({ host, port }: Address): ServerName {
  return `${host}:${port}`;
}

export function addressOf(server: ServerName): Address {
  const [, host = "", port] = /^(.*):(\d+)$/.exec(server) ?? [];
  return { host, port: Number(port) };
}
