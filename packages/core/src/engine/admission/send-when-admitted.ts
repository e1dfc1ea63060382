import type { Priority } from "../../api/internal-options.js";
import type { LockRequest } from "../../api/lock-request.js";
import { monotonicNow } from "../../time/clock.js";
import { onAbort } from "../../time/on-abort.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import { invoke } from "../../time/with-deadline.js";
import type { Admission } from "./admission.js";
import type { Slot } from "./slot.js";

/** How a request that belongs to no `Waiter` waits in the backlog. */
export interface BacklogOptions {
  readonly priority: Priority;
  /** The monotonic time at which its caller gives up. */
  readonly deadline: number;
}

/** Calls `send` when the request has a slot, with the deadline for its reply. */
export async function sendWhenAdmitted<Reply>(
  admission: Admission,
  request: LockRequest,
  options: BacklogOptions,
  send: (deadline: number) => Promise<Reply>,
): Promise<Reply> {
  if (admission.isFull) return admission.refuse(request);
  const since = monotonicNow();
  const slot = admission.tryAdmit(request, since) ?? (await waitForSlot(admission, request, options));
  const reply = invoke(() => send(Math.min(options.deadline, admission.silentSince(since) + request.backendTimeout)));
  admission.track(slot, reply);
  return reply;
}

function waitForSlot(
  admission: Admission,
  request: LockRequest,
  { priority, deadline }: BacklogOptions,
): Promise<Slot> {
  const { signal } = request;
  if (signal?.aborted) throw signal.reason;
  return new Promise((resolve, reject) => {
    const leave = (): void => {
      admission.leave(entry);
      timer.clear();
      unsubscribe?.();
    };
    const send = (slot: Slot): void => {
      leave();
      resolve(slot);
    };
    const fail = (error: unknown): void => {
      leave();
      reject(error as Error);
    };
    const entry = admission.enqueue(request, priority, { deadline, send, fail });
    const timer = new DeadlineTimer(() => fail(admission.drop(entry)), { background: false });
    const unsubscribe = signal && onAbort(signal, () => fail(signal.reason));
    timer.set(deadline);
    admission.watch(entry);
  });
}
