import { setTimeout as sleep } from "node:timers/promises";
import type { Fault, FaultSite, ClientLink } from "./fault.js";
import { requestsLate } from "./requests-late.js";

const slowLinkDelayMs = 60;

/** Heals the links. Returns true if the fault affected any traffic since the count `before` was taken. */
function healLinks(clientLinks: readonly ClientLink[], before: number): boolean {
  for (const link of clientLinks) link.heal();
  return affectedCount(clientLinks) > before;
}

function affectedCount(clientLinks: readonly ClientLink[]): number {
  return clientLinks.reduce((sum, link) => sum + link.touched, 0);
}

/** Creates a fault that disturbs either one worker's link or all links. */
function linkFault(name: string, disturb: (link: ClientLink) => void, traits: Partial<Fault> = {}): Fault {
  return {
    name,
    ...traits,
    async inject({ environment, random, workers }) {
      const clientLinks = random.chance(0.5) ? environment.clientLinks : [random.pick(environment.clientLinks)];
      const before = affectedCount(clientLinks);
      for (const link of clientLinks) disturb(link);
      const isSpared = environment.clientLinks.map((link) => !clientLinks.includes(link));
      const spared = workers.processes.filter((_, index) => isSpared[index]).map(({ proc }) => proc);
      return Object.assign(async () => healLinks(clientLinks, before), { spared });
    },
  };
}

export const linkFrozen: Fault = linkFault("link-frozen", (link) => link.freeze());

/**
 * Delays replies, and then freezes the links. This catches a client that counts its lease from the reply instead of
 * from the request, because it trusts its last renewal for too long.
 */
const lateThenFrozen: Fault = {
  name: "late-then-frozen",
  async inject({ environment, random }) {
    const spared = random.pick(environment.clientLinks);
    // Leave one worker connected, so that it can acquire the lock next.
    const clientLinks = environment.clientLinks.filter((link) => link !== spared);
    for (const link of clientLinks) link.delay(environment.ttl / 6, "replies");
    await sleep(environment.ttl);
    const before = affectedCount(clientLinks);
    for (const link of clientLinks) link.freeze();
    return async () => healLinks(clientLinks, before);
  },
};

/** Replies take between a third and half of a ttl, so each renewal arrives just in time. */
const answersSlow = ({ queuesRequests }: FaultSite): Fault => ({
  name: "answers-slow",
  // A renewal that also has to wait for a free connection is unavoidably late.
  ...(queuesRequests ? {} : { mustKeepHolds: true }),
  async inject({ environment, random }) {
    const clientLinks = random.chance(0.5) ? environment.clientLinks : [random.pick(environment.clientLinks)];
    const before = affectedCount(clientLinks);
    for (const link of clientLinks) link.delay(random.between(0.35, 0.38) * environment.ttl, "replies");
    // Wait until a lock that is granted now has needed several renewals.
    await sleep(3 * environment.ttl);
    return async () => healLinks(clientLinks, before);
  },
});

/** Returns the network faults between the workers and the servers. */
export const linkFaultsOn = (environment: FaultSite): readonly Fault[] => [
  linkFault("link-cut", (link) => link.cut(), { endsConnections: true }),
  linkFrozen,
  linkFault("requests-frozen", (link) => link.freeze("requests")),
  linkFault("replies-frozen", (link) => link.freeze("replies")),
  // A TCP stream cannot continue after a gap, so healing closes the connections that lost a reply.
  linkFault("replies-dropped", (link) => link.dropReplies(), { endsConnectionsOnHeal: true }),
  linkFault("reply-truncated", (link) => link.truncate(), { endsConnections: true }),
  lateThenFrozen,
  requestsLate,
  answersSlow(environment),
  linkFault("link-slow", (link) => link.delay(slowLinkDelayMs)),
];
