import type { LockRequest } from "../api/lock-request.js";
import { delay } from "../time/delay.js";
import { overloadError } from "./admission-errors.js";

/** Further refusals in one batch share an error, or creating errors would take all CPU time during a surge. */
const maxOwnErrors = 32;

interface RefusalBatch {
  readonly due: Promise<void>;
  size: number;
  shared: Promise<never> | undefined;
}

/** Rejects calls after a turn of the event loop. A caller that retries in a loop would otherwise block all replies. */
export class Refusals {
  #batch: RefusalBatch | undefined;

  refuse(request: LockRequest, backlog: number): Promise<never> {
    const batch = this.#batch ?? this.#startBatch();
    batch.size += 1;
    if (batch.size <= maxOwnErrors) return rejectWhenDue(batch, request, backlog);
    batch.shared ??= rejectWhenDue(batch, undefined, backlog);
    return batch.shared;
  }

  #startBatch(): RefusalBatch {
    const due = delay(1, { background: false }).then(() => {
      this.#batch = undefined;
    });
    this.#batch = { due, size: 0, shared: undefined };
    return this.#batch;
  }
}

async function rejectWhenDue({ due }: RefusalBatch, request: LockRequest | undefined, backlog: number): Promise<never> {
  await due;
  throw overloadError(request, backlog, true);
}
