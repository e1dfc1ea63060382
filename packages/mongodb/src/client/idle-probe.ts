import { delay, monotonicNow } from "@dlock/core/adapter";

/**
 * After this much idle time, a NAT or firewall may have silently dropped the connections of the pool. It is longer than
 * the interval between renewals at a ttl of 60 seconds, so that those never wait for a probe.
 */
const probeAfterIdleMs = 25_000;
const roundMs = 500;
/** The driver does not tell how many connections it has. The sum leaves room for the caller in dlock's own pool. */
const pingsPerRound = [1, 4, 16, 48];

export type Ping = (options: { readonly deadline?: number; readonly isAbandoned?: () => boolean }) => Promise<unknown>;

/**
 * Finds a working connection after an idle period, because a request on a dead one would wait until its deadline. Each
 * unanswered ping occupies one dead connection, until the driver has to open a new one.
 *
 * The driver's `maxIdleTimeMS` is no substitute: dlock cannot set it on the application's client, and it also closes
 * healthy connections, which a process with an outdated password cannot replace.
 */
export class IdleProbe {
  readonly #ping: Ping;
  #usedAt = Infinity;
  #probing: Promise<void> | undefined;

  constructor(ping: Ping) {
    this.#ping = ping;
  }

  /** Returns the probe that the request has to wait for, if any. The probe never rejects. */
  beforeRequest(): Promise<void> | undefined {
    this.probeIfIdle();
    this.#usedAt = monotonicNow();
    return this.#probing;
  }

  probeIfIdle(): void {
    const now = monotonicNow();
    if (now - this.#usedAt <= probeAfterIdleMs) return;
    this.#usedAt = now;
    this.#probing ??= this.#probe().finally(() => {
      this.#probing = undefined;
    });
  }

  async #probe(): Promise<void> {
    const done = new AbortController();
    const { signal } = done;
    const finish = (): void => done.abort();
    const options = { deadline: monotonicNow() + pingsPerRound.length * roundMs, isAbandoned: () => signal.aborted };
    for (const count of pingsPerRound) {
      // An error ends the probe too, because the request will report it.
      for (let sent = 0; sent < count; sent++) this.#ping(options).then(finish, finish);
      await delay(roundMs, { signal, background: true });
      if (signal.aborted) return;
    }
  }
}
