import type { FencingToken } from "@dlock/core";
import { type ClaimRequest, ClaimSteps, type LeaseClaim } from "@dlock/core/adapter";
import { Ledger, type Page } from "../client/ledger.js";

/** One contender. `ClaimSteps` enforces the deadline of an attempt, and keeps a release from overtaking it. */
export class FileClaim implements LeaseClaim {
  readonly #ledger: Ledger;
  readonly #request: ClaimRequest;
  readonly #steps = new ClaimSteps("the file system");
  /** The token of a hold that may have expired before it was renewed. Another claim may be about to replace it. */
  #lapsedToken: FencingToken | undefined;
  /** The ttl of the latest renewal, and a promise that resolves when no write with another ttl is in flight. */
  #latest: { readonly ttl: number; readonly ready: Promise<void> } | undefined;

  constructor(folder: string, request: ClaimRequest) {
    this.#ledger = new Ledger(folder, request.key);
    this.#request = request;
  }

  tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(
      deadline,
      () => this.#take(this.#request),
      (token) => this.#ledger.expire(token),
    );
  }

  async renew(ttl: number): Promise<boolean> {
    if (this.#steps.released.aborted) return false;
    // A file system cannot refuse a late write, so a new ttl waits for the writes that would bring the old one back.
    if (this.#latest?.ttl !== ttl) this.#latest = { ttl, ready: this.#steps.run(async () => {}) };
    // Other renewals overlap: on a slow link, one that waited for the previous one would come too late.
    const renewal = this.#latest.ready.then(() => this.#ledger.last()).then((page) => this.#extend(page, ttl));
    // A release still has to wait for it, or the renewal would bring the hold back.
    this.#steps.run(() => renewal).catch(() => {});
    return renewal;
  }

  release(): Promise<void> {
    return this.#steps.release(async () => {
      const page = await this.#ledger.last();
      if (page?.claim === this.#request.id) await this.#ledger.expire(page.token);
    });
  }

  async #take({ id, ttl }: ClaimRequest): Promise<FencingToken | undefined> {
    // Read the clock first: a page that had expired before it was read can no longer be extended.
    const now = await this.#ledger.now();
    const page = await this.#ledger.last();
    if (await this.#extend(page, ttl)) return page?.token;
    if (page !== undefined && page.expires >= now) return undefined;
    const token = (page?.token ?? 0n) + 1n;
    return (await this.#ledger.append(token, id, ttl)) ? token : undefined;
  }

  /** Only a write that is complete before the hold expires proves that no other claim has found it expired. */
  async #extend(page: Page | undefined, ttl: number): Promise<boolean> {
    const now = await this.#ledger.now();
    if (page?.claim !== this.#request.id || page.token === this.#lapsedToken || now >= page.expires) return false;
    await this.#ledger.restart(page.token, ttl);
    if ((await this.#ledger.now()) >= page.expires) this.#lapsedToken = page.token;
    return page.token !== this.#lapsedToken;
  }
}
