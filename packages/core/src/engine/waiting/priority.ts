import type { Priority } from "../../api/internal-options.js";
import type { LockRequest } from "../../api/lock-request.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { isInAnySection } from "./reentry/section.js";

/** Call this in the caller's async context. */
export function priorityOf({ internal }: LockRequest, held: readonly LockHandle[]): Priority {
  if (internal.priority !== undefined) return internal.priority;
  if (held.length > 0) return "started";
  return isInAnySection() ? "holder" : "new";
}
