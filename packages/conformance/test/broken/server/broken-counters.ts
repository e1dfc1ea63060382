import type { FencingToken } from "@dlock/core";
import type { ClaimRequest } from "@dlock/core/adapter";
import { ModelStore } from "../../model/model-store.js";

/** Like a counter in the transaction that holds the lock: it is rolled back when the holder dies. */
export class CountsAtRelease extends ModelStore {
  readonly #committed = new Map<string, FencingToken>();

  override nextToken(key: string): FencingToken {
    return (this.#committed.get(key) ?? 0n) + 1n;
  }

  override release(request: ClaimRequest): void {
    const hold = this.hold(request.key);
    if (hold?.id === request.id) this.#committed.set(request.key, hold.token);
    super.release(request);
  }
}

/** Like INCR in a server without persistence. */
export class CountsInMemory extends ModelStore {
  override nextToken(): FencingToken {
    return ++this.lastToken;
  }

  override restart(keepData: boolean): void {
    if (!keepData) this.lastToken = 0n;
    super.restart(keepData);
  }
}

/** Like a counter in the lock's row, which is deleted on release. */
export class CountsPerRow extends ModelStore {
  readonly #rows = new Map<string, FencingToken>();

  override nextToken(key: string): FencingToken {
    const token = (this.#rows.get(key) ?? 0n) + 1n;
    this.#rows.set(key, token);
    return token;
  }

  override release(request: ClaimRequest): void {
    super.release(request);
    if (this.hold(request.key) === undefined) this.#rows.delete(request.key);
  }
}

/** Issues a new token for every reply instead of every acquisition. */
export class IssuesTokenPerReply extends ModelStore {
  override tryAcquire(request: ClaimRequest, deadline: number): FencingToken | undefined {
    const token = super.tryAcquire(request, deadline);
    const hold = this.hold(request.key);
    if (token === undefined || hold === undefined) return token;
    const counted = { ...hold, token: this.nextToken(request.key, request) };
    this.holds.set(request.key, [counted]);
    return counted.token;
  }
}

export class KeepsCounters extends ModelStore {
  readonly #counters = new Set<string>();

  override nextToken(key: string, request: ClaimRequest): FencingToken {
    this.#counters.add(key);
    return super.nextToken(key, request);
  }

  override residue(): string[] {
    return [...super.residue(), ...[...this.#counters].map((key) => `${key}:fence`)];
  }
}

export class CountsInDoubles extends ModelStore {
  override nextToken(key: string, request: ClaimRequest): FencingToken {
    return BigInt(Number(super.nextToken(key, request)));
  }
}
