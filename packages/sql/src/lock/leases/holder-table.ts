import type { FencingToken } from "@dlock/core";
import { type ClaimRequest, delay, monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import type { HolderStatements } from "../../families/contract/statements/holders.js";
import { decideAdmission } from "./admission.js";
import { groupOf } from "./holder-group.js";
import { type ClaimKey, HolderRows } from "./holder-rows.js";
import { KeyBatch } from "./key-batch.js";
import { LeaseBatch } from "./lease-batch.js";
import type { LeaseTable } from "./lease-table.js";
import type { Leases, Taken } from "./leases.js";
import { revokedId } from "./revoked-claim.js";

/** The number of times that a lease may look the same although it could not be joined: a transaction has locked it then. */
const mostRefusals = 4;
/** Exits between two sweeps. */
const sweepEvery = 32;

/** The time of a claim in a group, to restart. */
interface HolderRenewal extends ClaimKey {
  /** ms */
  readonly ttl: number;
}

/**
 * The table of holders who share leases: a row each, with a time of its own. The lease belongs to their holder group, and lasts as long as
 * the last one of them: hence whoever wants it alone need not know of them. Claims of one process on one key enter, renew and leave together.
 */
export class HolderTable implements Leases {
  readonly rows: HolderRows;
  readonly #leases: LeaseTable;
  readonly #entries = new KeyBatch<ClaimRequest, Taken>((requests, limits) => this.#enter(requests, limits));
  readonly #exits = new KeyBatch<ClaimKey, void>((claims, limits) => this.#leave(claims, limits));
  readonly #renewals = new LeaseBatch<HolderRenewal, boolean>({
    one: (renewal, limits) => this.rows.renew([renewal], renewal.ttl, limits),
    all: async (renewals, limits) =>
      (await this.rows.renew(renewals, renewals[0]?.ttl ?? 0, limits)) ? renewals.map(() => true) : [],
    alike: ({ key, ttl }) => `${ttl} ${key}`,
  });
  readonly #written = new WeakSet<ClaimRequest>();
  #exitCount = 0;

  constructor(leases: LeaseTable, statements: HolderStatements) {
    this.#leases = leases;
    this.rows = new HolderRows(leases, statements);
  }

  take(request: ClaimRequest, limits: CallLimits): Promise<Taken> {
    const { key, mode, limit, ttl } = request;
    return this.#entries.add(`${mode} ${limit} ${ttl} ${key}`, request, limits);
  }

  /** Returns true if an attempt of this claim came so far that it may have a row, also if its last statement was never sent. */
  mayHaveRow(request: ClaimRequest): boolean {
    return this.#written.has(request);
  }

  async renew({ key, id }: ClaimRequest, ttl: number, limits: CallLimits, how = { shorter: false }): Promise<boolean> {
    if (!(await this.#renewals.add({ key, id, ttl }, limits))) return false;
    if (how.shorter) await this.rows.settle(key, limits);
    return true;
  }

  raise(request: ClaimRequest, floor: FencingToken, limits: CallLimits): Promise<boolean> {
    return this.rows.raise(request, floor, limits);
  }

  /** Makes a claim that holds alone a reader. Resolves with false if it does not hold. A repeat is harmless. */
  async downgrade(request: ClaimRequest, limits: CallLimits): Promise<boolean> {
    if (await this.rows.downgrade(request, groupOf({ ...request, mode: "shared" }), limits)) return true;
    if ((await this.rows.look([request], limits)).present > 0) return true;
    await this.rows.leave([request], limits);
    return false;
  }

  giveUp(request: ClaimRequest, limits: CallLimits): Promise<void> {
    return this.#exits.add(request.key, request, limits);
  }

  /** Revokes or evicts the hold with this token, whether it shares its lease or not. */
  async end(how: "revoke" | "evict", key: string, token: FencingToken, limits: CallLimits): Promise<void> {
    const group = await this.#leases.end(how, key, token, limits);
    if (group !== undefined) await this.rows.end(how, key, group, token, limits);
  }

  /** Lets claims enter that want one key on the same terms, in their order. */
  async #enter(requests: readonly ClaimRequest[], limits: CallLimits): Promise<readonly Taken[]> {
    const tokens = new Map<string, FencingToken>();
    // A claim may ask again before it has an answer.
    const claims = [...new Map(requests.map((request) => [request.id, request])).values()];
    let tried = false;
    for (let [refusals, before] = [0, ""]; ;) {
      const waiting = claims.filter(({ id }) => !tokens.has(id));
      const [first] = waiting;
      if (first === undefined) break;
      const seen = await this.rows.look(waiting, limits);
      this.rows.check(seen, first.key);
      if (seen.present > 0) {
        // An earlier attempt had no answer, and took effect.
        const found = await this.rows.tokens(waiting, limits);
        const present = waiting.filter(({ id }) => found.has(id));
        const renewed = present.length > 0 && (await this.rows.renew(present, first.ttl, limits));
        if (renewed) for (const [id, token] of found) tokens.set(id, token);
        continue;
      }
      const { join } = decideAdmission(first, seen);
      const state = `${seen.version} ${seen.expires}`;
      refusals = state === before ? refusals + 1 : 0;
      before = state;
      if (join === undefined || refusals === mostRefusals || monotonicNow() >= limits.deadline) {
        if (tried) await this.rows.leave(waiting, limits);
        break;
      }
      tried = true;
      for (const request of waiting) this.#written.add(request);
      const entered = await this.rows.join(waiting, join, seen, limits);
      for (const [id, token] of entered) tokens.set(id, token);
      if (entered.size > 0 && this.#leases.acquired()) void this.rows.sweep(limits);
      // Somebody else was faster: there may still be room.
      if (entered.size === 0) await delay(Math.random() * 2 ** refusals, { background: false });
    }
    return requests.map(({ id }) => ({ token: tokens.get(id) }));
  }

  /** Takes claims on one key out of their group. The lease then ends with the last who is left. */
  async #leave(claims: readonly ClaimKey[], limits: CallLimits): Promise<readonly void[]> {
    await this.rows.leave([...claims, ...claims.map(({ key, id }) => ({ key, id: revokedId(id) }))], limits);
    await this.rows.settle(claims[0]?.key ?? "", limits);
    await this.#leases.released();
    if (++this.#exitCount % sweepEvery === 0) await this.rows.sweep(limits);
    return [];
  }
}
