import { LinkGroup } from "./link-group.js";
import type { Link } from "./link.js";

/** The host and port of a server. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

interface Reachable extends Address {
  link(): Promise<Link & { close(): Promise<void> }>;
}

/** One link to each of several servers. A fault applies to all of the links. */
export class ServerLinks extends LinkGroup {
  /** The addresses that clients connect to, in the same order as the servers. */
  readonly addresses: readonly Address[];
  /** The `natMap` option for ioredis, which maps the address that each server announces to the address of its link. */
  readonly natMap: Readonly<Record<string, Address>>;
  /** The individual links, in the same order as the servers. */
  readonly each: readonly Link[];
  readonly #close: () => Promise<unknown>;

  private constructor(servers: readonly Address[], links: readonly Awaited<ReturnType<Reachable["link"]>>[]) {
    super(links);
    this.each = links;
    this.#close = () => Promise.all(links.map((link) => link.close()));
    this.addresses = links.map((link, n) => ({ host: servers[n]?.host ?? "", port: link.port }));
    this.natMap = Object.fromEntries(
      this.addresses.map((address, n) => [`${servers[n]?.host}:${servers[n]?.port}`, address]),
    );
  }

  static async to(servers: readonly Reachable[]): Promise<ServerLinks> {
    return new ServerLinks(servers, await Promise.all(servers.map((server) => server.link())));
  }

  async close(): Promise<void> {
    await this.#close();
  }
}
