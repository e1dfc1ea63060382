import { setTimeout as sleep } from "node:timers/promises";
import type { Fault, FaultSite, ClientLink } from "./fault.js";

const delay = 60;

/** Heals the links. Returns true if they had anything to disturb since `before`. */
function healed(clientLinks: readonly ClientLink[], before: number): boolean {
  for (const link of clientLinks) link.heal();
  return touchedOf(clientLinks) > before;
}

function touchedOf(clientLinks: readonly ClientLink[]): number {
  return clientLinks.reduce((sum, link) => sum + link.touched, 0);
}

/** Makes a fault that disturbs the link of one worker, or all links. */
function linkFault(name: string, disturb: (link: ClientLink) => void, more: Partial<Fault> = {}): Fault {
  return {
    name,
    ...more,
    async strike({ environment, random }) {
      const clientLinks = random.chance(0.5) ? environment.clientLinks : [random.pick(environment.clientLinks)];
      const before = touchedOf(clientLinks);
      for (const link of clientLinks) disturb(link);
      return async () => healed(clientLinks, before);
    },
  };
}

/** Answers are late, and then nothing arrives any more. A client that counts its lease from the answer trusts its last renewal too long. */
const lateThenFrozen: Fault = {
  name: "late-then-frozen",
  async strike({ environment, random }) {
    const spared = random.pick(environment.clientLinks);
    // One worker must be left that can get the lock next.
    const clientLinks = environment.clientLinks.filter((link) => link !== spared);
    for (const link of clientLinks) link.delay(environment.ttl / 6, "replies");
    await sleep(environment.ttl);
    const before = touchedOf(clientLinks);
    for (const link of clientLinks) link.freeze();
    return async () => healed(clientLinks, before);
  },
};

/** Answers take more than a third of a ttl and less than half of it: each renewal is just in time. */
const answersSlow = ({ queues }: FaultSite): Fault => ({
  name: "answers-slow",
  // Where a renewal must wait for a free connection it is late, and that cannot be avoided.
  ...(queues ? {} : { sparesHolds: true }),
  async strike({ environment, random }) {
    const clientLinks = random.chance(0.5) ? environment.clientLinks : [random.pick(environment.clientLinks)];
    const before = touchedOf(clientLinks);
    for (const link of clientLinks) link.delay(random.between(0.35, 0.38) * environment.ttl, "replies");
    // Long enough that a lock which is granted now must be renewed more than once.
    await sleep(3 * environment.ttl);
    return async () => healed(clientLinks, before);
  },
});

/** Returns the faults of the workers' links. */
export const linkFaultsOn = (environment: FaultSite): readonly Fault[] => [
  linkFault("link-cut", (link) => link.cut(), { endsConnections: true }),
  linkFault("link-frozen", (link) => link.freeze()),
  linkFault("requests-frozen", (link) => link.freeze("requests")),
  linkFault("replies-frozen", (link) => link.freeze("replies")),
  // A stream cannot go on after a gap, so the end of this fault breaks the connections that lost a reply.
  linkFault("replies-dropped", (link) => link.dropReplies(), { endsConnectionsLast: true }),
  linkFault("reply-truncated", (link) => link.truncate(), { endsConnections: true }),
  lateThenFrozen,
  answersSlow(environment),
  linkFault("link-slow", (link) => link.delay(delay)),
];
