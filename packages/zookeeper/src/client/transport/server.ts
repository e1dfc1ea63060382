import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { monotonicNow, withDeadline } from "@dlock/core/adapter";

/** A ZooKeeper server. */
export interface Server {
  /** A host name or an IP address. An IPv6 address may be in brackets. */
  readonly host: string;
  readonly port: number;
  /** One of the IP addresses of `host`. If it is missing, Node resolves the host. */
  readonly address?: string;
}

const lookupTimeoutMs = 1_000;

/**
 * Resolves all servers to their IP addresses and shuffles them, so that clients spread over the ensemble. Never
 * rejects.
 */
export async function addressesOf(servers: readonly Server[]): Promise<Server[]> {
  const addresses = (await Promise.all(servers.map(resolve))).flat();
  return addresses
    .map((server) => ({ server, rank: Math.random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ server }) => server);
}

async function resolve({ host: configuredHost, port }: Server): Promise<Server[]> {
  const host = configuredHost.replace(/^\[(.*)\]$/, "$1");
  if (isIP(host) !== 0) return [{ host, port }];
  const timeoutError = () => new Error(`${host} was not resolved in time`);
  const found = withDeadline(() => lookup(host, { all: true }), monotonicNow() + lookupTimeoutMs, timeoutError, {
    background: true,
  });
  // If the lookup fails, keep the host name, so that the connection attempt reports the DNS error.
  return found.then(
    (all) => all.map(({ address }) => ({ host, port, address })),
    () => [{ host, port }],
  );
}
