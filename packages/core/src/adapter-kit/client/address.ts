import { refuseUrl } from "./url-options.js";

/** A server's host and port. An IPv6 address is stored without brackets. */
export interface Address {
  /** A host name or an IP address. */
  readonly host: string;
  /** The TCP port. `parseAddresses` fills in the default if the URL has none. */
  readonly port: number;
}

/** How long a connection may be idle, in milliseconds, before the operating system sends TCP keepalive probes. */
export const tcpKeepAliveDelay = 10_000;

/**
 * Parses the `host[:port],…` part of a URL. The `URL` class cannot do this, because it accepts only one host. Throws a
 * `LockConfigError` that shows `url` and the `accepted` format.
 */
export function parseAddresses(hosts: string, defaultPort: number, url: unknown, accepted: string): Address[] {
  return hosts.split(",").map((address) => {
    const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:[\]\s]+))(?::(\d+))?$/.exec(address.trim()) ?? [];
    const host = bracketed ?? plain;
    const port = digits === undefined ? defaultPort : Number(digits);
    if (host === undefined || port < 1 || port > 65_535) return refuseUrl(url, accepted);
    return { host, port };
  });
}

/** Formats an address as `host:port`, with brackets around an IPv6 address. */
export function formatAddress({ host, port }: Address): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}
