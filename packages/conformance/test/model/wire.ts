import type { Link } from "@dlock/conformance";
import { LockBackendError } from "@dlock/core";
import { checkKey, monotonicNow } from "@dlock/core/adapter";
import type { LockProvider, LockStatus, Signal } from "@dlock/core";
import type { Claim, ClaimRequest, Transfer } from "@dlock/core/adapter";

type State = "healthy" | "frozen" | "cut" | "deaf";

/** A connection inside this process. It keeps the order of messages, and can be frozen, cut, slowed down, or lose replies. */
export class Wire implements Link {
  #state: State = "healthy";
  #delay = 0;
  #closed = false;
  readonly #held: (() => void)[] = [];
  readonly #broken = new Set<(error: Error) => void>();
  /** Arrival time of the last message in each direction, because no message overtakes another. */
  #arrivals = { there: 0, back: 0 };

  freeze(): void {
    this.#state = "frozen";
  }

  cut(): void {
    this.#state = "cut";
    this.#held.length = 0;
    for (const fail of this.#broken) fail(gone());
  }

  dropReplies(): void {
    this.#state = "deaf";
  }

  delay(ms: number): void {
    this.#delay = ms;
  }

  heal(): void {
    this.#state = "healthy";
    this.#delay = 0;
    for (const deliver of this.#held.splice(0)) deliver();
  }

  close(): void {
    this.#closed = true;
    this.cut();
  }

  /** Sends a request and resolves with its answer. Without an answer it fails at `deadline`, if there is one. */
  request<Value>(execute: () => Promise<Value>, deadline?: number): Promise<Value> {
    if (this.#state === "cut" || this.#closed) return Promise.reject(gone({ noEffect: true }));
    return new Promise((resolve, reject) => {
      const over = (settle: () => void): void => {
        clearTimeout(timer);
        this.#broken.delete(fail);
        settle();
      };
      const fail = (error: Error): void => over(() => reject(error));
      // Fails a little before the caller's deadline, as drivers do.
      const timeLeft = deadline === undefined ? undefined : Math.max(0, deadline - monotonicNow() - 3);
      const timer = timeLeft === undefined ? undefined : setTimeout(() => fail(gone()), timeLeft);
      this.#broken.add(fail);
      this.#carry("there", () => {
        const answer = (settle: () => void): void => {
          if (this.#state !== "deaf") this.#carry("back", () => over(settle));
        };
        execute().then(
          (value) => answer(() => resolve(value)),
          (error: unknown) => answer(() => reject(error)),
        );
      });
    });
  }

  #carry(direction: "there" | "back", deliver: () => void): void {
    if (this.#state === "cut") return;
    const arrive = (): void => {
      if (this.#state === "frozen") this.#held.push(deliver);
      else if (this.#state !== "cut") deliver();
    };
    const ready = Math.max(monotonicNow() + this.#delay, this.#arrivals[direction]);
    this.#arrivals[direction] = ready;
    const wait = ready - monotonicNow();
    if (wait > 0) setTimeout(arrive, wait);
    else arrive();
  }
}

/** A provider at the other end of a wire. `server` is called for every request, because servers restart. */
export function wired(server: () => LockProvider, wire: Wire): LockProvider {
  const { guarantees, inspect, list, forceRelease, revoke, evict } = server();
  return {
    guarantees,
    claim: (request) => wiredClaim(server, request, wire),
    ...(inspect && {
      inspect: async (key: string) => {
        checkKey(key);
        return wire.request(async () => server().inspect?.(key) ?? { key, holders: [], waiters: [] });
      },
    }),
    ...(list && {
      async *list(pattern: string) {
        yield* await wire.request(async () => {
          const found: LockStatus[] = [];
          for await (const status of server().list?.(pattern) ?? []) found.push(status);
          return found;
        });
      },
    }),
    ...(forceRelease && {
      forceRelease: async (key: string) => {
        checkKey(key);
        return wire.request(async () => server().forceRelease?.(key) ?? false);
      },
    }),
    ...(revoke && { revoke: (key, token) => wire.request(async () => server().revoke?.(key, token)) }),
    ...(evict && { evict: (key, token) => wire.request(async () => server().evict?.(key, token)) }),
    close: async () => wire.close(),
  };
}

/** The server's half of each wired claim. */
const innerClaims = new WeakMap<Claim, () => Claim>();

function wiredClaim(server: () => LockProvider, request: ClaimRequest, wire: Wire): Claim {
  let claimedAt = server();
  let claim = claimedAt.claim(request);
  let releaseCount = 0;
  const inner = (): Claim => {
    if (claimedAt !== server()) claim = (claimedAt = server()).claim(request);
    return claim;
  };
  const outer: Claim = {
    get revoked() {
      return claim.revoked;
    },
    get received() {
      return claim.received && { ...claim.received, claim: outer };
    },
    get missingAtRelease() {
      // The claim on a restarted server does not know of earlier releases.
      return releaseCount === 1 ? claim.missingAtRelease : undefined;
    },
    tryAcquire: (deadline) => wire.request(() => inner().tryAcquire(deadline), deadline),
    ...(claim.waitTurn && { waitTurn: (signal: Signal) => waitTurn(inner, wire, signal) }),
    renew: (ttl) => wire.request(async () => inner().renew?.(ttl) ?? true, monotonicNow() + request.ttl),
    ...(claim.downgrade && {
      downgrade: () => wire.request(async () => inner().downgrade?.() ?? false),
    }),
    ...(claim.raise && { raise: (floor: bigint) => wire.request(async () => inner().raise?.(floor) ?? false) }),
    ...(claim.transfer && {
      transfer: (transfer: Transfer, deadline: number) =>
        wire.request(async () => inner().transfer?.(transfer, deadline), deadline),
    }),
    ...(claim.takeOver && {
      takeOver: (holder: Claim, deadline: number) =>
        wire.request(async () => inner().takeOver?.(innerClaims.get(holder)?.() ?? holder, deadline), deadline),
    }),
    ...(claim.tryAfter && {
      tryAfter: (previous: Claim, deadline: number) =>
        wire.request(async () => inner().tryAfter?.(innerClaims.get(previous)?.() ?? previous, deadline), deadline),
    }),
    release: () => {
      releaseCount += 1;
      return wire.request(() => inner().release(), monotonicNow() + request.ttl);
    },
  };
  innerClaims.set(outer, inner);
  return outer;
}

/** Resolves when the turn comes, and also when the connection breaks: then another attempt is worthwhile. */
async function waitTurn(inner: () => Claim, wire: Wire, signal: Signal): Promise<void> {
  const aborter = new AbortController();
  const turn = wire.request(() => inner().waitTurn?.(aborter.signal) ?? Promise.resolve());
  const stop = new Promise<void>((resolve) => {
    aborter.signal.addEventListener("abort", () => resolve());
  });
  const abort = (): void => aborter.abort();
  signal.addEventListener("abort", abort);
  if (signal.aborted) abort();
  try {
    await Promise.race([turn, stop]);
  } catch {
    return;
  } finally {
    signal.removeEventListener("abort", abort);
    abort();
    turn.catch(() => {});
  }
}

function gone(options?: { readonly noEffect: boolean }): LockBackendError {
  return new LockBackendError("the connection is gone", { retryable: true, ...options });
}
