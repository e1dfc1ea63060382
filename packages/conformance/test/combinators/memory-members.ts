import type { Harness, Link, LinkedPeer } from "@dlock/conformance";
import type { FencingToken, Guarantees, LockProvider } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { type MemoryStore, memoryProvider, memoryStore } from "@dlock/core/memory";
import { Network } from "../model/network.js";
import { HeartbeatClaim } from "../model/session-claim.js";

/** The guarantees of the members that are combined here. */
export const memoryGuarantees: Guarantees = memoryProvider().guarantees;

/** The guarantees of a quorum of them. */
export const quorumGuarantees: Guarantees = {
  ...memoryGuarantees,
  exclusion: "quorum",
  failover: "may-forget",
  order: "none",
  waiting: "poll",
  modes: ["exclusive", "shared"],
};

/** The parts of the harness that all combinators share. */
export const members: Pick<Harness, "offers" | "timing"> = {
  offers: ["inspect", "list", "forceRelease", "revoke", "evict", "raise", "waitTurn", "missingAtRelease"],
  timing: { ttl: 600, slack: 600, deadWaiter: 1_000 },
};

type Combine = (members: readonly LockProvider[]) => LockProvider;
type Lent = Pick<Harness, "open" | "openLinked" | "server" | "residue" | "quorum">;

/** Memory stores behind a combinator, with a wire from each peer to each store. The wires are disturbed together. */
export function memoryMembers(count: number, combine: Combine): Lent {
  const stores: MemoryStore[] = Array.from({ length: count }, () => memoryStore());
  const networks = stores.map(
    (_, place) =>
      new Network(
        () => memoryProvider({ store: stores[place] as MemoryStore }),
        (keepData) => {
          if (!keepData) stores[place] = memoryStore();
        },
      ),
  );
  const open = async (): Promise<LinkedPeer & { readonly links: readonly Link[] }> => {
    const peers = await Promise.all(networks.map((network) => network.open()));
    const links = peers.map(({ link }) => link);
    return {
      provider: combine(peers.map(({ provider }) => provider)),
      link: together(links),
      links,
      close: async () => void (await Promise.all(peers.map((peer) => peer.close()))),
    };
  };
  return {
    open,
    openLinked: open,
    quorum: { openLinked: open, members: networks.map((network) => network.open) },
    server: {
      restart: async (options) => void (await Promise.all(networks.map((network) => network.restart(options)))),
      pause: async () => {
        const resumes = await Promise.all(networks.map((network) => network.pause()));
        return async () => void (await Promise.all(resumes.map((resume) => resume())));
      },
    },
    residue: async () =>
      stores.flatMap((store, place) => Array.from({ length: store.size }, (_, entry) => `entry ${entry} of ${place}`)),
  };
}

/** Returns the same provider with claims that keep themselves alive while their process lives. */
export function withSessions(provider: LockProvider): LockProvider {
  return {
    ...provider,
    guarantees: { ...provider.guarantees, alive: "session" },
    claim: (request) => new RaisingHeartbeat(provider.claim(request), request.ttl),
  };
}

/**
 * Returns the same provider with claims that tell their clock, so that a quorum proposes tokens. A store gives just that token if it is its
 * first one in that millisecond, and another one otherwise: the conformance tests cover both cases.
 */
export function withTokenClock(provider: LockProvider): LockProvider {
  const tokenClock = { get: () => Date.now() * 1_000 };
  return { ...provider, claim: (request) => Object.defineProperty(provider.claim(request), "tokenClock", tokenClock) };
}

class RaisingHeartbeat extends HeartbeatClaim {
  readonly #inner: Claim;

  constructor(inner: Claim, ttl: number) {
    super(inner, ttl);
    this.#inner = inner;
  }

  async raise(floor: FencingToken): Promise<boolean> {
    return (await this.#inner.raise?.(floor)) ?? false;
  }
}

function together(links: readonly Link[]): Link {
  return {
    freeze: () => links.forEach((link) => link.freeze()),
    cut: () => links.forEach((link) => link.cut()),
    dropReplies: () => links.forEach((link) => link.dropReplies()),
    delay: (ms) => links.forEach((link) => link.delay(ms)),
    heal: () => links.forEach((link) => link.heal()),
  };
}
