import { freePort, loopback } from "../../network/free-port.js";
import { LinkGroup } from "../../network/link-group.js";
import { Proxy } from "../../network/proxy.js";
import type { ZooKeeperConfig } from "./zookeeper-server.js";

// A server that was just elected does not listen at once. A follower that is refused tries again; a follower whose connection is accepted and then
// broken starts a new election.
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
 * The links through which the servers of an ensemble reach each other. From each server to each other one there is a link for following and
 * a link for elections.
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

  /** Returns the lines of zoo.cfg that name the members, with the addresses at which the server `own` reaches the others. */
  config(own: number): ZooKeeperConfig {
    const lines = this.#members.map((member, n) => {
      const link = this.#link(own, n);
      const [quorum, election] = link ? [link.quorum.port, link.election.port] : [member.quorum, member.election];
      return [`server.${n + 1}`, `${loopback}:${quorum}:${election}`];
    });
    return Object.fromEntries(lines) as ZooKeeperConfig;
  }

  /** Returns all links from and to one server, or only those between two. */
  at(one: number, other?: number): LinkGroup {
    const ends = (link: PeerLink): readonly number[] => [link.from, link.to];
    const links = this.#links.filter(
      (link) => ends(link).includes(one) && (other === undefined || ends(link).includes(other)),
    );
    return new LinkGroup(links.flatMap(({ quorum, election }) => [quorum, election]));
  }

  /** Cuts a server off from all others, of whom only the others notice. All links of the server heal together: see `at`. */
  deceive(one: number): void {
    for (const { from, to, quorum, election } of this.#links) {
      if (from !== one && to !== one) continue;
      election.freeze();
      if (to === one) quorum.deceiveServer();
      else quorum.freeze();
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#links.flatMap(({ quorum, election }) => [quorum.close(), election.close()]));
  }

  async #connect(from: number, to: number): Promise<void> {
    const [caller, called] = [this.#members[from], this.#members[to]];
    if (!caller || !called) return;
    // Of two servers, the one with the greater id makes the connection for elections: it closes a connection that the other one made, and connects
    // to the address that this one sent. So that address must be a link too. All ports have five digits, so the length of the message does not
    // change.
    const rewriteGreeting = (first: Uint8Array): Buffer => {
      const back = this.#link(to, from)?.election.port;
      return Buffer.from(Buffer.from(first).toString("latin1").replace(`:${caller.election}`, `:${back}`), "latin1");
    };
    this.#links.push({
      from,
      to,
      quorum: await Proxy.start(called.quorum, loopback, { connectTimeout }),
      election: await Proxy.start(called.election, loopback, { connectTimeout, rewriteGreeting }),
    });
  }

  #link(from: number, to: number): PeerLink | undefined {
    return this.#links.find((link) => link.from === from && link.to === to);
  }
}
