import { LockBackendError } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import type { FencingToken } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { clientOf, Forwarding } from "../../model/forwarding.js";
import type { Client } from "../../model/model-harness.js";

export const remembersItsHold = clientOf(
  class extends Forwarding {
    #token: FencingToken | undefined;

    override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
      return (this.#token ??= await super.tryAcquire(deadline));
    }
  },
);

/** Retries a failed attempt under a new owner ID, so a hold from the failed attempt looks like another client's. */
function ownsPerAttempt(releases: "all" | "latest"): () => Client {
  return () => (request, remote) => {
    let latest = remote(request);
    const claims = [latest];
    return {
      tryAcquire: async (deadline) => {
        try {
          return await latest.tryAcquire(deadline);
        } catch (error) {
          claims.push((latest = remote({ ...request, id: crypto.randomUUID() })));
          throw error;
        }
      },
      waitTurn: async (signal) => latest.waitTurn?.(signal),
      renew: async (ttl) => (await latest.renew?.(ttl)) ?? true,
      release: async () =>
        void (await Promise.all((releases === "all" ? claims : [latest]).map((claim) => claim.release()))),
    };
  };
}

export const forgetsUnansweredAttempts = ownsPerAttempt("all");
export const leavesUnansweredAttempts = ownsPerAttempt("latest");

export const ownsPerProcess: () => Client = () => {
  const id = crypto.randomUUID();
  return (request, remote) => new Forwarding(remote({ ...request, id }), request);
};

/** Sends only the first of the renewals made within 50 ms, and reuses its reply for the others. */
export const sharesRenewals: () => Client = () => {
  let together: Promise<boolean> | undefined;
  return (request, remote) =>
    new (class extends Forwarding {
      override renew(ttl: number): Promise<boolean> {
        if (together === undefined) setTimeout(() => (together = undefined), 50);
        return (together ??= super.renew(ttl));
      }
    })(remote(request), request);
};

/** Skips the release while an attempt is in flight and no grant has been received. */
export const releasesOnlyWhatItKnows = clientOf(
  class extends Forwarding {
    #token: FencingToken | undefined;
    #trying = false;

    override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
      this.#trying = true;
      try {
        return (this.#token = await super.tryAcquire(deadline));
      } finally {
        this.#trying = false;
      }
    }

    override async release(): Promise<void> {
      if (this.#token !== undefined || !this.#trying) await super.release();
    }
  },
);

export const waitsForRepliesForever = clientOf(
  class extends Forwarding {
    override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
      try {
        return await super.tryAcquire(deadline);
      } catch (error) {
        if (monotonicNow() >= deadline - 5) return new Promise(() => {});
        throw error;
      }
    }
  },
);

/** Like a driver that has a per-command timeout and ignores late replies. */
export const forgetsLateRenewals = clientOf(
  class extends Forwarding {
    override async renew(ttl: number): Promise<boolean> {
      let timer: ReturnType<typeof setTimeout> | undefined;
      const late = new Promise<never>((_, reject) => {
        const silent = new LockBackendError("no answer in time", { retryable: true });
        timer = setTimeout(() => reject(silent), ttl / 3);
      });
      return Promise.race([super.renew(ttl), late]).finally(() => clearTimeout(timer));
    }
  },
);

export const takesErrorsForRefusals = clientOf(
  class extends Forwarding {
    override tryAcquire(deadline: number): Promise<FencingToken | undefined> {
      return super.tryAcquire(deadline).catch(() => undefined);
    }
  },
);

export const takesErrorsForLoss = clientOf(
  class extends Forwarding {
    override renew(ttl: number): Promise<boolean> {
      return super.renew(ttl).catch(() => false);
    }
  },
);

export const takesErrorsForRenewal = clientOf(
  class extends Forwarding {
    override renew(ttl: number): Promise<boolean> {
      return super.renew(ttl).catch(() => true);
    }
  },
);

export const acquiresOnCreation: () => Client = () => (request, remote) => {
  const claim = remote(request);
  claim.tryAcquire(monotonicNow() + 1_000).catch(() => {});
  return new Forwarding(claim, request);
};

export const servesAnyMode: () => Client = () => (request, remote) =>
  new Forwarding(remote({ ...request, mode: "exclusive", limit: 1 }), request);

/** Like holds that share one connection, which a release closes. */
export const releasesAllOfItsProcess: () => Client = () => {
  const held = new Set<Claim>();
  return clientOf(
    class extends Forwarding {
      override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
        const token = await super.tryAcquire(deadline);
        if (token !== undefined) held.add(this.remote);
        return token;
      }

      override async release(): Promise<void> {
        await super.release();
        if (held.delete(this.remote)) await Promise.all([...held].map((claim) => claim.release()));
      }
    },
  )();
};

/** Like an error in an event handler of the driver. */
export const causesUnhandledRejection = clientOf(
  class extends Forwarding {
    override async renew(ttl: number): Promise<boolean> {
      return super.renew(ttl).catch((error: unknown) => {
        void Promise.reject(error);
        throw error;
      });
    }
  },
);
