import { freePort, loopback } from "../../network/free-port.js";
import { LinkGroup } from "../../network/link-group.js";
import { Proxy } from "../../network/proxy.js";
import type { ZooKeeperConfig } from "./zookeeper-server.js";

// A newly elected leader takes a moment to start listening, so the proxies keep trying to connect. A follower retries a
// refused connection, but it starts a new election if the proxy accepts the connection and then drops it.
const connectTimeout = 1_000;

interface Ports {
  readonly quorum: number;
  readonly election: number;
}

interface PeerLink {
  readonly from: number;
  readonly to: number;
  readonly quorum: Proxy;
  readonly election: Proxy;
}

/**
 * The links between the servers of an ensemble. Each ordered pair of servers has a quorum link and an election link.
 */
export class PeerLinks {
  readonly #members: readonly Ports[];
  readonly #links: PeerLink[] = [];

  private constructor(members: readonly Ports[]) {
    this.#members = members;
  }

  static async among(size: number): Promise<PeerLinks> {
    const members: Ports[] = [];
    while (members.length < size) members.push({ quorum: await freePort(), election: await freePort() });
    const links = new PeerLinks(members);
    for (let from = 0; from < size; from++) {
      for (let to = 0; to < size; to++) if (from !== to) await links.#connect(from, to);
    }
    return links;
  }

  /**
   * Returns the `server.N` lines of zoo.cfg for the server at `ownIndex`, which route its peer traffic through links.
   */
  config(ownIndex: number): ZooKeeperConfig {
    const lines = this.#members.map((member, n) => {
      const link = this.#link(ownIndex, n);
      const [quorum, election] = link ? [link.quorum.port, link.election.port] : [member.quorum, member.election];
      return [`server.${n + 1}`, `${loopback}:${quorum}:${election}`];
    });
    return Object.fromEntries(lines) as ZooKeeperConfig;
  }

  /** Returns all links to and from the server at `index`, or only those that it shares with `peerIndex`. */
  at(index: number, peerIndex?: number): LinkGroup {
    const ends = (link: PeerLink): readonly number[] => [link.from, link.to];
    const links = this.#links.filter(
      (link) => ends(link).includes(index) && (peerIndex === undefined || ends(link).includes(peerIndex)),
    );
    return new LinkGroup(links.flatMap(({ quorum, election }) => [quorum, election]));
  }

  /**
   * Isolates a server so that its peers notice immediately but the server does not. Undo it with `at(index).heal()`.
   */
  isolateSilently(index: number): void {
    for (const { from, to, quorum, election } of this.#links) {
      if (from !== index && to !== index) continue;
      election.freeze();
      if (to === index) quorum.deceiveServer();
      else quorum.freeze();
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#links.flatMap(({ quorum, election }) => [quorum.close(), election.close()]));
  }

  async #connect(from: number, to: number): Promise<void> {
    const [caller, callee] = [this.#members[from], this.#members[to]];
    if (!caller || !callee) return;
    // In each pair, the server with the higher id owns the election connection. It closes a connection from its peer
    // and dials the address in the peer's greeting, so that address must point to a link too. All ports have five
    // digits, so the rewrite does not change the message length.
    const rewriteGreeting = (first: Uint8Array): Buffer => {
      const returnPort = this.#link(to, from)?.election.port;
      return Buffer.from(
        Buffer.from(first).toString("latin1").replace(`:${caller.election}`, `:${returnPort}`),
        "latin1",
      );
    };
    this.#links.push({
      from,
      to,
      quorum: await Proxy.start(callee.quorum, loopback, { connectTimeout }),
      election: await Proxy.start(callee.election, loopback, { connectTimeout, rewriteGreeting }),
    });
  }

  #link(from: number, to: number): PeerLink | undefined {
    return this.#links.find((link) => link.from === from && link.to === to);
  }
}
