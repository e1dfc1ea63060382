import type { Priority } from "../admission/backlog.js";
import type { LockRequest } from "../api/lock-request.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { isInAnySection } from "./section.js";

/** Call this in the caller's async context. */
export function priorityOf(
  { plan, claim, idStep, set, waitTimeout }: LockRequest,
  held: readonly LockHandle[],
): Priority {
  if (plan !== undefined) return "due";
  const hasGate = set?.kind === "permits" && waitTimeout > 0;
  if (idStep === "acquire" || held.length > 0 || hasGate) return "started";
  const hasTicket = claim !== undefined;
  return hasTicket || isInAnySection() ? "holder" : "new";
}
