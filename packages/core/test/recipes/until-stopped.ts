import { aborted } from "node:util";
import type { LockTerm } from "@dlock/core/recipes";

/** The task of a leader that does nothing wrong. */
export const untilStopped = (term: LockTerm): Promise<void> => aborted(term.signal as AbortSignal, term);
