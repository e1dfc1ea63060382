import type { Admission } from "../admission/admission.js";
import type { Priority, Turn } from "../admission/backlog.js";
import type { Slot } from "../admission/request-window.js";
import type { LockRequest } from "../api/lock-request.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { BackloggedCall } from "./backlogged-call.js";
import { isInAnySection } from "./section.js";
import type { Waiter } from "./waiter.js";

/** Puts a call in the backlog, which calls `send` when it has a slot. */
export function enqueue(
  admission: Admission,
  waiter: Waiter,
  held: readonly LockHandle[],
  send: (slot: Slot) => void,
): Turn {
  const call = new BackloggedCall(admission, waiter, priorityOf(waiter.request, held), send);
  waiter.backlogged = call;
  return call.turn;
}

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
