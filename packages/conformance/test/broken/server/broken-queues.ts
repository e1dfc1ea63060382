import type { ClaimRequest } from "@dlock/core/adapter";
import { ModelStore, partyOf } from "../../model/model-store.js";

export class QueuesEveryClaim extends ModelStore {
  override joins(): boolean {
    return true;
  }
}

export class WaitsForDeadWaiters extends ModelStore {
  override deadWaiterTime(): number {
    return 100_000;
  }
}

export class ServesTheLastFirst extends ModelStore {
  override join(key: string, request: ClaimRequest): void {
    const line = this.lines.get(key) ?? [];
    if (!line.some((place) => place.id === request.id)) line.unshift(partyOf(request));
    this.lines.set(key, line);
  }
}

export class RequeuesOnRetry extends ModelStore {
  override join(key: string, request: ClaimRequest): void {
    this.leave(key, request.id);
    super.join(key, request);
  }
}

export class LetsNewcomersIn extends ModelStore {
  override mayTake(): boolean {
    return true;
  }
}

export class ForgetsToWakeAtExpiry extends ModelStore {
  override wakeIn(): void {}
}

/** Also waits for the full dead-waiter timeout when a stale entry reaches the head of the queue. */
export class KeepsStaleQueueEntries extends ModelStore {
  override release(request: ClaimRequest): void {
    if (this.mine(request.key, request.id)) super.release(request);
  }

  override deadWaiterTime(): number {
    return 600;
  }
}
