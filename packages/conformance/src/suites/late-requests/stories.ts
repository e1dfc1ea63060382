import type { ConformanceTest } from "../../context/conformance-test.js";
import { withoutLease, withoutSemaphore, withoutShared } from "../../context/exemptions.js";
import { holdBackEachRequest } from "./enumerate.js";
import type { Story } from "./play.js";
import type { Access } from "./scene.js";
import * as step from "./steps.js";

type Exemption = ConformanceTest["exempt"];

interface StoryTest extends Story, Pick<ConformanceTest, "id" | "offer" | "exempt"> {
  /** Completes the title "no late request gives a second holder when …". */
  readonly when: string;
}

const exclusive: Access = {};
const shared: Access = { mode: "shared" };
const permit: Access = { limit: 2 };
const shortLease = { ttl: step.shortTtlMs };

function storiesOf(holder: string, access: Access, exempt?: Exemption): readonly StoryTest[] {
  const conflicting = access === permit ? permit : exclusive;
  // The rival keeps one of the two permits throughout, so that the clients compete for the other.
  const opening = access === permit ? [step.rivalAcquires(permit)] : [];
  const exemptWithoutLease: Exemption = (guarantees) => exempt?.(guarantees) ?? withoutLease(guarantees);
  const stories = [
    {
      id: "waits",
      when: "times out, waits again and gets the lock",
      steps: [step.rivalAcquires(conflicting), step.timeOut(access), step.waitForRival(access)],
    },
    { id: "inherits", when: "follows a call that timed out", steps: [step.acquireAfterHastyCall(access)] },
    { id: "races", when: "loses a race and then gets the lock", steps: [step.loseRace(access, conflicting)] },
    {
      id: "returns",
      when: "releases the lock and acquires it again",
      steps: [step.acquire(access), step.renew, step.release, step.acquire(access)],
    },
    {
      id: "leaves",
      when: "releases the lock and a rival takes it",
      steps: [step.acquire(access), step.renew, step.release, step.rivalAcquires(conflicting)],
    },
    {
      exempt: exemptWithoutLease,
      id: "extends",
      when: "renews its lease and then extends it",
      steps: [step.acquire({ ...access, ...shortLease }), step.renew, step.extend],
    },
    {
      exempt: exemptWithoutLease,
      id: "shortens",
      when: "shortens its lease and then extends it",
      steps: [step.acquire(access), step.shorten, step.extend],
    },
  ];
  return stories.map((story) => ({
    access,
    exempt,
    ...story,
    id: `${holder}-${story.id}`,
    when: `a ${holder} ${story.when}`,
    steps: [...opening, ...story.steps],
  }));
}

const stories: readonly StoryTest[] = [
  ...storiesOf("writer", exclusive),
  ...storiesOf("reader", shared, withoutShared),
  ...storiesOf("permit", permit, withoutSemaphore),
  {
    id: "downgrade",
    when: "a writer waits for a reader and then downgrades",
    access: exclusive,
    offer: "downgrade",
    exempt: withoutShared,
    steps: [step.rivalAcquires(shared), step.waitForRival(exclusive), step.downgrade],
  },
  {
    id: "batch",
    when: "a lock is acquired along with others and then extended",
    access: exclusive,
    exempt: withoutLease,
    steps: [step.acquireInBurst(shortLease), step.extend],
  },
  {
    id: "take-over",
    when: "the callers of one process take over the lock from each other",
    access: exclusive,
    offer: "takeOver",
    steps: [step.takeTurns, step.acquire(exclusive)],
  },
  {
    id: "cooldown",
    when: "a renewed lock is left to expire",
    access: exclusive,
    exempt: withoutLease,
    steps: [step.acquire(shortLease), step.renew, step.startCooldown],
  },
  {
    id: "ticket",
    when: "a ticket is created, extended and resumed",
    access: exclusive,
    offer: "transfer",
    steps: [step.acquire(exclusive), step.transferToTicket, step.lengthenTicket, step.resume],
  },
  {
    id: "id",
    when: "an id releases its lock, acquires it again and extends it",
    access: exclusive,
    offer: "transfer",
    steps: [step.acquireId, step.releaseId, step.acquireId, step.extendId],
  },
];

/** Tests that hold back each request of a story in turn, and deliver it after the client has given up and gone on. */
export const lateRequests: readonly ConformanceTest[] = stories.map(({ id, when, offer, exempt, ...story }) => ({
  id: `late/${id}`,
  title: `no late request gives a second holder when ${when}`,
  needs: ["openLinked", "lateRequests"],
  offer,
  exempt,
  hasFixedTtl: true,
  extraTimeMs: 600_000,
  run: (context) => holdBackEachRequest(context, `late/${id}`, story),
}));
