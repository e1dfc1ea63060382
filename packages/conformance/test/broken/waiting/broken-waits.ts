import type { FencingToken, Signal } from "@dlock/core";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { clientOf, Forwarding } from "../../model/forwarding.js";

/** A claim that was woken assumes that it holds the lock. */
export const treatsWakeUpAsGrant = clientOf(
  class extends Forwarding {
    #woken = false;

    override async waitTurn(signal: Signal): Promise<void> {
      await super.waitTurn(signal);
      this.#woken = !signal.aborted;
    }

    override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
      const woken = this.#woken;
      this.#woken = false;
      const token = await super.tryAcquire(deadline);
      return token ?? (woken ? BigInt(Math.floor((performance.timeOrigin + performance.now()) * 1_000)) : undefined);
    }
  },
);

/** Checks for its turn before it subscribes, and ignores the result. Only its fallback timer recovers a missed turn. */
export const subscribesTooLate = clientOf(
  class extends Forwarding {
    override waitTurn(signal: Signal): Promise<void> {
      return nextTurn(this.remote, signal, 400);
    }
  },
);

/** The delay in ms between the call and the subscription. */
const lateness = 3;

/** Resolves at the next turn. A turn that comes before the subscription is noticed only after `fallback` ms. */
async function nextTurn(claim: Claim, signal: Signal, fallback: number): Promise<void> {
  const turn = Promise.resolve(claim.waitTurn?.(signal)).then(() => true);
  const there = await Promise.race([turn, new Promise((resolve) => setTimeout(resolve, lateness))]);
  if (there !== true || signal.aborted) return void (await turn);
  await Promise.race([aborts(signal), new Promise((resolve) => setTimeout(resolve, fallback).unref())]);
}

export const ignoresAbort = clientOf(
  class extends Forwarding {
    override waitTurn(): Promise<void> {
      return super.waitTurn(new AbortController().signal);
    }
  },
);

export const leavesListeners = clientOf(
  class extends Forwarding {
    override waitTurn(signal: Signal): Promise<void> {
      signal.addEventListener("abort", () => {});
      return super.waitTurn(signal);
    }
  },
);

/** Polls inside `waitTurn`, although the provider declares that waiters are woken. */
export const pollsInSecret = clientOf(
  class extends Forwarding {
    override async waitTurn(signal: Signal): Promise<void> {
      const aborter = new AbortController();
      const stop = (): void => aborter.abort();
      const timer = setTimeout(stop, 20);
      signal.addEventListener("abort", stop);
      if (signal.aborted) stop();
      await super.waitTurn(aborter.signal);
      clearTimeout(timer);
      signal.removeEventListener("abort", stop);
    }
  },
);

/** Loses its subscription with the connection, and does not subscribe again. */
export const subscribesOnce = clientOf(
  class extends Forwarding {
    override async waitTurn(signal: Signal): Promise<void> {
      await super.waitTurn(signal);
      if (!signal.aborted && !(await answers(this.remote, this.request))) await aborts(signal);
    }
  },
);

/** Subscribes again when the connection is back, but does not check whether it missed a turn. */
export const missesTheGap = clientOf(
  class extends Forwarding {
    override async waitTurn(signal: Signal): Promise<void> {
      await super.waitTurn(signal);
      if (signal.aborted || (await answers(this.remote, this.request))) return;
      while (!signal.aborted && !(await answers(this.remote, this.request))) {
        await new Promise((resolve) => setTimeout(resolve, 5));
      }
      await nextTurn(this.remote, signal, 60_000);
    }
  },
);

function answers(claim: Claim, { ttl }: ClaimRequest): Promise<boolean> {
  return Promise.resolve(claim.renew?.(ttl)).then(
    () => true,
    () => false,
  );
}

function aborts(signal: Signal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
