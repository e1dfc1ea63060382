import { monotonicNow } from "@dlock/core/adapter";
import type { FencingToken } from "@dlock/core";
import type { ClaimRequest } from "@dlock/core/adapter";
import { ModelStore } from "../../model/model-store.js";
import type { ModelHold } from "../../model/model-store.js";

/** Checks a reader only against the waiters, not against the holders. */
export class LetsReadersInBesideAWriter extends ModelStore {
  override isTurn(request: ClaimRequest): boolean {
    return (
      super.isTurn(request) || (request.mode === "shared" && this.fits(request, this.ahead(request.key, request.id)))
    );
  }
}

/** Like a single "has readers" flag that any reader clears on release. */
export class EndsAllReadersAtOnce extends ModelStore {
  override owns(hold: ModelHold, request: ClaimRequest): boolean {
    return (
      super.owns(hold, request) || (hold.mode === "shared" && this.mine(request.key, request.id)?.mode === "shared")
    );
  }

  override release(request: ClaimRequest): void {
    const all = this.mine(request.key, request.id)?.mode === "shared";
    super.release(request);
    if (all) this.forceRelease(request.key);
  }
}

/** Like a reader count that every release decrements. */
export class CountsReaders extends ModelStore {
  override release(request: ClaimRequest): void {
    const held = this.mine(request.key, request.id) !== undefined;
    const waited = this.waiting(request.key).some(({ id }) => id === request.id);
    super.release(request);
    const other = this.hold(request.key);
    if (held || waited || request.mode !== "shared" || other?.mode !== "shared") return;
    this.end(request.key, other.id);
    this.changed(request.key);
  }
}

/** Like a single key that stores all readers and expires as a whole. */
export class ReadersShareOneExpiry extends ModelStore {
  readonly #which: (...ends: number[]) => number;

  constructor(which: "longest" | "latest") {
    super();
    this.#which = which === "longest" ? Math.max : (...ends) => ends.at(-1) ?? 0;
  }

  override tryAcquire(request: ClaimRequest, deadline: number): FencingToken | undefined {
    const token = super.tryAcquire(request, deadline);
    if (token !== undefined) this.#level(request);
    return token;
  }

  override renew(request: ClaimRequest, ttl: number): boolean {
    const renewed = super.renew(request, ttl);
    if (renewed) this.#level(request);
    return renewed;
  }

  #level({ key, id, mode }: ClaimRequest): void {
    if (mode !== "shared") return;
    const held = this.held(key);
    const end = this.#which(...held.map((hold) => hold.end), this.mine(key, id)?.end ?? 0);
    for (const hold of held) hold.end = end;
  }
}

export class RenewsAllReaders extends ModelStore {
  override renew(request: ClaimRequest, ttl: number): boolean {
    const renewed = super.renew(request, ttl);
    if (renewed) for (const hold of this.held(request.key)) hold.end = Math.max(hold.end, monotonicNow() + ttl);
    return renewed;
  }
}

export class RenewsNoReader extends ModelStore {
  override renew(request: ClaimRequest, ttl: number): boolean {
    const mine = this.mine(request.key, request.id);
    const end = mine?.end;
    const renewed = super.renew(request, ttl);
    if (mine?.mode === "shared" && end !== undefined) mine.end = end;
    return renewed;
  }
}

export class EndsReadersEarly extends ModelStore {
  override lease(ttl: number, { mode }: ModelHold): number {
    return mode === "shared" ? ttl / 2 : ttl;
  }
}

/** Like a waiter that retries when a writer's lease expires, but not when a reader's does. */
export class SkipsWakeUpOnReaderExpiry extends ModelStore {
  override wakeIn(key: string, ms: number): void {
    if (this.hold(key)?.mode !== "shared") super.wakeIn(key, ms);
  }
}

/** Like a waiter that is notified only when a writer's hold ends. */
export class SkipsWakeUpAfterLastReader extends ModelStore {
  #quiet = false;

  override release(request: ClaimRequest): void {
    const [first, ...others] = this.held(request.key);
    this.#quiet = request.mode === "shared" && first?.id === request.id && others.length === 0;
    super.release(request);
    this.#quiet = false;
  }

  override changed(key: string): void {
    if (!this.#quiet) super.changed(key);
  }
}

/** Like a counter that only writers increment. */
export class CountsOnlyWriters extends ModelStore {
  readonly #last = new Map<string, FencingToken>();

  override nextToken(key: string, request: ClaimRequest): FencingToken {
    const last = this.#last.get(key);
    if (request.mode === "shared" && last !== undefined) return last;
    const token = super.nextToken(key, request);
    this.#last.set(key, token);
    return token;
  }
}

export class LetsReadersOvertake extends ModelStore {
  override mayTake(key: string, request: ClaimRequest): boolean {
    return request.mode === "shared" || super.mayTake(key, request);
  }
}

/** Wakes the next reader only after the previous reader has acquired the lock. */
export class AdmitsOneReaderAtATime extends ModelStore {
  override mayTake(key: string, request: ClaimRequest): boolean {
    return super.mayTake(key, request) && this.ahead(key, request.id).length === 0;
  }
}

/** Notices that a writer has stopped waiting only when that writer's turn comes. */
export class KeepsStaleWriterEntries extends ModelStore {
  override leave(key: string, id: string): void {
    const place = this.lines.get(key)?.find((one) => one.id === id);
    if (place?.mode === "exclusive" && this.hold(key)?.mode === "shared") return;
    super.leave(key, id);
  }
}

/** Skips crashed readers in the queue only if they were alone at its head. */
export class WaitsForDeadReaders extends ModelStore {
  override waiting(key: string): ReturnType<ModelStore["waiting"]> {
    const line = super.waiting(key);
    for (const place of line) if (place.mode === "shared") place.keptUntil &&= monotonicNow() + 60_000;
    return line;
  }
}

/** Deletes only the writer's key, so the readers remain. */
export class ForcesOneReaderOut extends ModelStore {
  override forceRelease(key: string): boolean {
    const first = this.hold(key);
    if (first) this.end(key, first.id);
    this.changed(key);
    return first !== undefined;
  }
}
