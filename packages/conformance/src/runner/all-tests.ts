import type { ConformanceTest } from "../context/conformance-test.js";
import { brokenConnections } from "../suites/faults/broken-connections.js";
import { cleanup } from "../suites/faults/cleanup.js";
import { clientProcesses } from "../suites/faults/client-processes.js";
import { processes } from "../suites/faults/processes.js";
import { server } from "../suites/faults/server.js";
import { slowMembers } from "../suites/faults/slow-members.js";
import { unansweredCalls } from "../suites/faults/unanswered-calls.js";
import { endings } from "../suites/holding/endings.js";
import { exclusion } from "../suites/holding/exclusion.js";
import { forcedRelease } from "../suites/holding/forced-release.js";
import { guarantees } from "../suites/holding/guarantees.js";
import { leases } from "../suites/holding/leases.js";
import { loss } from "../suites/holding/loss.js";
import { lossAtRelease } from "../suites/holding/loss-at-release.js";
import { ownership } from "../suites/holding/ownership.js";
import { renewal } from "../suites/holding/renewal.js";
import { tokens } from "../suites/holding/tokens.js";
import { input } from "../suites/input/input.js";
import { listing } from "../suites/input/listing.js";
import { names } from "../suites/input/names.js";
import { text } from "../suites/input/text.js";
import { lateRequests } from "../suites/late-requests/stories.js";
import { downgrades } from "../suites/modes/downgrades.js";
import { semaphoreWaiting } from "../suites/modes/semaphore-waiting.js";
import { semaphores } from "../suites/modes/semaphores.js";
import { sharedClaims } from "../suites/modes/shared-claims.js";
import { sharedLeases } from "../suites/modes/shared-leases.js";
import { sharedLocks } from "../suites/modes/shared-locks.js";
import { sharedOrder } from "../suites/modes/shared-order.js";
import { leaders } from "../suites/recipes/leader.js";
import { onlyOnce } from "../suites/recipes/once.js";
import { stripedLocks } from "../suites/recipes/striped.js";
import { tickets } from "../suites/recipes/tickets.js";
import { wanted } from "../suites/recipes/wanted.js";
import { deadlocks } from "../suites/waiting/deadlocks.js";
import { receivedTokens } from "../suites/waiting/received-tokens.js";
import { chains } from "../suites/waiting/chains.js";
import { manyKeys } from "../suites/waiting/many-keys.js";
import { order } from "../suites/waiting/order.js";
import { reentry } from "../suites/waiting/reentry.js";
import { takeOvers } from "../suites/waiting/take-overs.js";
import { waiting } from "../suites/waiting/waiting.js";
import { wakeUps } from "../suites/waiting/wake-ups.js";

const testsByArea: readonly ConformanceTest[] = [
  // This one is long and idle, so a concurrent runner should start it first.
  ...deadlocks,
  ...guarantees,
  ...exclusion,
  ...leases,
  ...ownership,
  ...tokens,
  ...loss,
  ...lossAtRelease,
  ...renewal,
  ...forcedRelease,
  ...waiting,
  ...wakeUps,
  ...order,
  ...takeOvers,
  ...chains,
  ...receivedTokens,
  ...sharedClaims,
  ...sharedLocks,
  ...sharedLeases,
  ...sharedOrder,
  ...downgrades,
  ...semaphores,
  ...semaphoreWaiting,
  ...endings,
  ...reentry,
  ...manyKeys,
  ...stripedLocks,
  ...leaders,
  ...onlyOnce,
  ...tickets,
  ...wanted,
  ...cleanup,
  ...input,
  ...listing,
  ...text,
  ...names,
  ...unansweredCalls,
  ...brokenConnections,
  ...slowMembers,
  ...lateRequests,
  ...clientProcesses,
  ...server,
  ...processes,
];

/** Tests that run alone come last, because they would block the other tests in a concurrent runner. */
export const allTests: readonly ConformanceTest[] = testsByArea.toSorted(
  (a, b) => Number(a.runsAlone ?? false) - Number(b.runsAlone ?? false),
);
