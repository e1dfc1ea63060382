import { randomUUID } from "node:crypto";
import { LockBackendError } from "@dlock/core";
import type { Bindings, CallLimits, Reply } from "../../families/contract/database.js";
import { groupColumnOf, putGroupColumn } from "../../families/contract/statements/holders.js";
import type { EnteringPlace, QueueStatements } from "../../families/contract/statements/queue.js";
import { remainingOf } from "../../families/tables/corrupt-row.js";
import { textOf } from "../leases/column-text.js";
import { LeaseBatch } from "../leases/lease-batch.js";
import type { PreparedTable } from "../leases/prepared-table.js";

/** A lease and its queue, at one moment. */
export interface QueueView {
  /** The claim or the holder group that had the lease last. */
  readonly holder: string;
  /** Changes with each acquisition. */
  readonly version: string;
  /** ms since the last acquisition, unless the version was raised. */
  readonly age: number;
  /** ms until the lease ends; 0: it is free. */
  readonly remaining: number;
  /** The lease is held, and does not keep newcomers out yet. */
  readonly unmarked: boolean;
  /** The number of places. */
  readonly length: number;
  /** ms for which the first of them has waited. */
  longestWait: number;
  /** The first place and those of this process, by claim. `ahead` counts the places before one. */
  readonly places: Map<string, { readonly ahead: number; readonly ticket: string }>;
}

/** Exits between two sweeps, which delete the places of processes that died long ago. */
const sweepEvery = 128;

/** Runs the statements about queues. All keys are stored keys. */
export class QueueRows {
  readonly #table: PreparedTable;
  readonly #statements: QueueStatements;
  readonly #sweep: string;
  /** Tells the places of this provider from those of others. */
  readonly #process = randomUUID();
  readonly #exits = new LeaseBatch<EnteringPlace, true>({
    one: (place, limits) => this.#delete([place], limits).then(() => true),
    all: (places, limits) => this.#delete(places, limits).then(() => places.map(() => true)),
  });
  #exitCount = 0;

  /** `sweep`: that of the table of holders. */
  constructor(table: PreparedTable, statements: QueueStatements, sweep: string) {
    this.#table = table;
    this.#sweep = sweep;
    this.#statements = statements;
  }

  /** Writes the places, or restarts their time. */
  async enter(places: readonly EnteringPlace[], limits: CallLimits): Promise<void> {
    const { enter, textInJson = String } = this.#statements;
    const json = JSON.stringify(places.map(({ key, claim, ticket }) => ({ key: textInJson(key), claim, ticket })));
    await this.#query(enter, { places: json, process: this.#process }, limits);
  }

  /** Resolves with the view of each key that has a lease. */
  async look(keys: readonly string[], limits: CallLimits): Promise<ReadonlyMap<string, QueueView>> {
    const { rows } = await this.#query(this.#statements.look, { keys, process: this.#process }, limits);
    const views = new Map<string, QueueView>();
    for (const row of rows) {
      const key = textOf(row["key"]);
      const view: QueueView = views.get(key) ?? {
        holder: textOf(row["holder"]),
        version: textOf(row["version"]),
        age: (Number(row["clock"]) - Number(row["version"])) / 1_000,
        remaining: remainingOf(row["remaining"]),
        unmarked: Number(row["unmarked"]) === 1,
        length: Number(row["places"]),
        longestWait: 0,
        places: new Map(),
      };
      views.set(key, view);
      view.longestWait = Math.max(view.longestWait, Number(row["waited"]));
      view.places.set(textOf(row["claim"]), { ahead: Number(row["nth"]) - 1, ticket: textOf(row["ticket"]) });
    }
    return views;
  }

  /** Makes the leases refuse newcomers. */
  async mark(keys: readonly string[], limits: CallLimits): Promise<void> {
    await this.#query(this.#statements.mark, { keys }, limits);
  }

  /** Deletes the places before this one. A claim that lives writes its place again, with the same ticket. */
  async pass({ key, ticket }: EnteringPlace, limits: CallLimits): Promise<void> {
    await this.#query(this.#statements.pass, { key, ticket }, limits);
  }

  async leave(place: EnteringPlace, limits: CallLimits): Promise<void> {
    // In the next turn of the event loop: a claim that has the lease hands it to its caller first.
    await this.#exits.add(place, limits);
    if (++this.#exitCount % sweepEvery === 0) await this.#query(this.#sweep, {}, limits);
  }

  async #delete(places: readonly EnteringPlace[], limits: CallLimits): Promise<void> {
    const bindings = { keys: places.map(({ key }) => key), claims: places.map(({ claim }) => claim) };
    await this.#query(this.#statements.leave, bindings, limits);
  }

  /** Does not create a missing table of holders: the first release makes it at its first reader, and cannot use that of a later one. */
  #query(sql: string, bindings: Bindings, limits: CallLimits): Promise<Reply> {
    const missing = () => Promise.reject(new LockBackendError("there is no table of holders", { retryable: false }));
    return this.#table.use(
      limits,
      (run) => run(putGroupColumn(sql, groupColumnOf(this.#table.found)), bindings),
      missing,
    );
  }
}
