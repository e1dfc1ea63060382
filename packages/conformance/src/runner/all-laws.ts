import type { Law } from "../context/law.js";
import { brokenConnections } from "../laws/faults/broken-connections.js";
import { cleanup } from "../laws/faults/cleanup.js";
import { clientProcesses } from "../laws/faults/client-processes.js";
import { processes } from "../laws/faults/processes.js";
import { server } from "../laws/faults/server.js";
import { slowMembers } from "../laws/faults/slow-members.js";
import { unansweredCalls } from "../laws/faults/unanswered-calls.js";
import { endings } from "../laws/holding/endings.js";
import { exclusion } from "../laws/holding/exclusion.js";
import { forcedRelease } from "../laws/holding/forced-release.js";
import { guarantees } from "../laws/holding/guarantees.js";
import { leases } from "../laws/holding/leases.js";
import { loss } from "../laws/holding/loss.js";
import { ownership } from "../laws/holding/ownership.js";
import { renewal } from "../laws/holding/renewal.js";
import { tokens } from "../laws/holding/tokens.js";
import { input } from "../laws/input/input.js";
import { listing } from "../laws/input/listing.js";
import { names } from "../laws/input/names.js";
import { text } from "../laws/input/text.js";
import { downgrades } from "../laws/modes/downgrades.js";
import { semaphoreWaiting } from "../laws/modes/semaphore-waiting.js";
import { semaphores } from "../laws/modes/semaphores.js";
import { sharedClaims } from "../laws/modes/shared-claims.js";
import { sharedLeases } from "../laws/modes/shared-leases.js";
import { sharedLocks } from "../laws/modes/shared-locks.js";
import { sharedOrder } from "../laws/modes/shared-order.js";
import { leaders } from "../laws/recipes/leader.js";
import { onlyOnce } from "../laws/recipes/once.js";
import { stripedLocks } from "../laws/recipes/striped.js";
import { tickets } from "../laws/recipes/tickets.js";
import { manyKeys } from "../laws/waiting/many-keys.js";
import { order } from "../laws/waiting/order.js";
import { reentry } from "../laws/waiting/reentry.js";
import { waiting } from "../laws/waiting/waiting.js";
import { wakeUps } from "../laws/waiting/wake-ups.js";

const lawsByArea: readonly Law[] = [
  ...guarantees,
  ...exclusion,
  ...leases,
  ...ownership,
  ...tokens,
  ...loss,
  ...renewal,
  ...forcedRelease,
  ...waiting,
  ...wakeUps,
  ...order,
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
  ...cleanup,
  ...input,
  ...listing,
  ...text,
  ...names,
  ...unansweredCalls,
  ...brokenConnections,
  ...slowMembers,
  ...clientProcesses,
  ...server,
  ...processes,
];

/** Laws that run alone come last: in a concurrent runner they would hold up the others. */
export const allLaws: readonly Law[] = lawsByArea.toSorted(
  (one, other) => Number(one.runsAlone ?? false) - Number(other.runsAlone ?? false),
);
