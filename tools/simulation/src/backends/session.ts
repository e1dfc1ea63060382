import { LockBackendError } from "@dlock/core";
import { driftMargin } from "@dlock/core/adapter";
import type { Claimant } from "./key-state.js";
import type { Link, Operation } from "./link.js";

/** A session as ZooKeeper has them: all claims of a client share it, and every request restarts its timeout. */
export class Session {
  readonly #link: Link;
  readonly #lost = new AbortController();
  readonly lost: AbortSignal = this.#lost.signal;
  /** The claims that may hold a lock or wait for one. Heartbeats go on while there are any. */
  readonly #claims = new Set<Claimant>();
  /** Released claims would stay as long as the session if their release never arrived, so heartbeats remove them. */
  readonly #released = new Set<Claimant>();
  readonly #repeatedReleases = new Set<Claimant>();
  #certainUntil = Number.NEGATIVE_INFINITY;
  #isBeating = false;

  constructor(link: Link) {
    this.#link = link;
  }

  get certainUntil(): number {
    return this.#certainUntil;
  }

  add(claimant: Claimant): void {
    this.#claims.add(claimant);
    if (!this.#isBeating) this.#scheduleHeartbeat();
  }

  delete(claimant: Claimant): void {
    this.#claims.delete(claimant);
  }

  release(claimant: Claimant): void {
    this.#claims.delete(claimant);
    this.#released.add(claimant);
  }

  /** True if a heartbeat has carried the claim's release too. */
  hasRepeatedRelease(claimant: Claimant): boolean {
    return this.#repeatedReleases.has(claimant);
  }

  /** Sends a request as `Link.request` does. Rejects if the session has expired. */
  async request<Reply>(operation: Operation, execute: (isCopy: boolean) => Reply, deadline?: number): Promise<Reply> {
    const { client, server } = this.#link;
    const sentAt = client.now;
    // A session numbers its requests, so the server executes none of them twice.
    const inSession = (isCopy: boolean) => (!isCopy && server.touch(this) ? { value: execute(false) } : undefined);
    const reply = await this.#link.request(operation, inSession, deadline);
    if (reply === undefined) {
      const error = new LockBackendError("session expired", { retryable: true });
      this.#lost.abort(error);
      throw error;
    }
    const { sessionTimeoutMs } = server.options;
    this.#certainUntil = Math.max(this.#certainUntil, sentAt + sessionTimeoutMs - driftMargin(sessionTimeoutMs));
    return reply.value;
  }

  #scheduleHeartbeat(): void {
    const { client, server } = this.#link;
    this.#isBeating = this.#claims.size > 0 && !this.lost.aborted;
    if (!this.#isBeating) return;
    client.after(server.options.sessionTimeoutMs / 3, () => {
      // The next heartbeat is the retry.
      this.#heartbeat().catch(() => {});
      this.#scheduleHeartbeat();
    });
  }

  async #heartbeat(): Promise<void> {
    const released = [...this.#released];
    for (const claimant of released) this.#repeatedReleases.add(claimant);
    await this.request("heartbeat", () => {
      for (const claimant of released) this.#link.server.remove(claimant, "released");
    });
  }
}
