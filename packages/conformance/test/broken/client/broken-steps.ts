import type { FencingToken } from "@dlock/core";
import { monotonicNow, type ClaimRequest } from "@dlock/core/adapter";
import { clientOf, Forwarding } from "../../model/forwarding.js";
import type { Client } from "../../model/model-harness.js";
import type { ModelStore } from "../../model/model-store.js";

/** Checks and acquires the lock in two steps instead of atomically. */
export function checksThenAcquires(store: ModelStore): () => Client {
  return clientOf(
    class extends Forwarding {
      override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
        const free = store.isTurn(this.request);
        await new Promise((resolve) => setTimeout(resolve, 2));
        if (free && !store.isTurn(this.request)) store.holds.delete(this.request.key);
        return super.tryAcquire(deadline);
      }
    },
  );
}

/** Reads the current holder, then writes the lease in a second step. */
export function checksThenRenews(store: ModelStore): () => Client {
  return clientOf(
    class extends Forwarding {
      override async renew(ttl: number): Promise<boolean> {
        const { key, id } = this.request;
        const renewed = await super.renew(ttl);
        const mine = store.mine(key, id);
        await new Promise((resolve) => setTimeout(resolve, 2));
        if (renewed && mine && store.hold(key) === undefined) store.holds.set(key, [mine]);
        return renewed;
      }
    },
  );
}

/** Computes its hold's expiry from its own clock, and checks the expiry of other holds against that clock. */
export function trustsItsClock(store: ModelStore): () => Client {
  const ends = new Map<string, number>();
  return clientOf(
    class extends Forwarding {
      override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
        const { key, ttl } = this.request;
        if ((ends.get(key) ?? Number.POSITIVE_INFINITY) <= Date.now()) store.holds.delete(key);
        const token = await super.tryAcquire(deadline);
        if (token !== undefined) ends.set(key, Date.now() + ttl);
        return token;
      }

      override async renew(ttl: number): Promise<boolean> {
        const renewed = await super.renew(ttl);
        if (renewed) ends.set(this.request.key, Date.now() + ttl);
        return renewed;
      }
    },
  );
}

/** Cannot tell the age of a hold that is older than the client, and so watches it for a whole ttl. */
export function watchesOlderHolds(store: ModelStore, { onlyRenewed = false } = {}): () => Client {
  const unreleased = new Set<ClaimRequest>();
  return () => {
    const older = [...unreleased];
    const watchedUntil = new Map<string, number>();
    class Watching extends Forwarding {
      override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
        const { key } = this.request;
        const hold = older.find((request) => request.key === key && unreleased.has(request));
        if (hold !== undefined) {
          const until = watchedUntil.get(key) ?? monotonicNow() + hold.ttl;
          watchedUntil.set(key, until);
          if (store.hold(key) === undefined && monotonicNow() < until) return undefined;
        }
        const token = await super.tryAcquire(deadline);
        if (token !== undefined && !onlyRenewed) unreleased.add(this.request);
        return token;
      }

      override renew(ttl: number): Promise<boolean> {
        unreleased.add(this.request);
        return super.renew(ttl);
      }

      override release(): Promise<void> {
        unreleased.delete(this.request);
        return super.release();
      }
    }
    return clientOf(Watching)();
  };
}

/** Checks whether the row of a new key exists, then inserts it in a second step. */
export function failsAtFirstUse(): () => Client {
  const rows = new Set<string>();
  return clientOf(
    class extends Forwarding {
      override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
        const { key } = this.request;
        const there = rows.has(key);
        await new Promise(setImmediate);
        if (!there && rows.has(key)) throw new Error("UNIQUE constraint failed");
        rows.add(key);
        return super.tryAcquire(deadline);
      }
    },
  );
}
