import { type FencingToken, LockBackendError } from "@dlock/core";
import { type ClaimRequest, monotonicNow } from "@dlock/core/adapter";
import type { Document } from "mongodb";
import type { Connection } from "../client/connection.js";
import type { RequestOptions } from "../client/request-sender.js";
import type { Now } from "../client/deployment.js";
import {
  areRenewable,
  before,
  type Change,
  freeLockPipeline,
  liveQueue,
  pipeline,
  releasePipeline,
  renew,
  renewalPipeline,
  type RenewalTerms,
} from "./changes.js";
import { idList, selectIds } from "./claim-ids.js";
import { collation, documentId, filterByKeys, type QueueEntry, tokenOf } from "./lock-document.js";
import { emptyQueue, type EntryView, entryView, type QueueView, queueView, soleHolderView } from "./queue-view.js";
import type { TtlIndex } from "./ttl-index.js";

/** One change in a write to a document. */
export interface Step {
  readonly change: Change;
  /** Monotonic ms after which the change must not take effect. Default: it may arrive at any time. */
  readonly deadline?: number | undefined;
}

/** Returns the view after the write. Throws if the step may have been skipped because of its deadline. */
export type Outcome<View> = (step: Step) => View;

/** `skipped` means that the claim holds the lock, but a guard stopped the renewal. */
export type RenewalOutcome = "renewed" | "skipped" | "revoked" | "gone";

/** A release that certainly found no entry of its claim. */
export interface Miss {
  /** The largest token that the key's document has issued, or 0 without a document. */
  readonly lastToken: FencingToken;
}

type Misses = (id: string) => Miss | undefined;

interface ReleaseReply {
  readonly value: ({ readonly ids: string[] | null } & Pick<QueueEntry, "token">) | null;
}

interface UpdateOptions extends RequestOptions {
  /** Nothing is written, and no hold reported, unless this is true. The server refuses it in an upsert. */
  readonly onlyIf?: (now: Now) => Document;
}

interface ModifyReply<Fields> {
  readonly value: (Fields & { readonly now: Date }) | null;
  readonly lastErrorObject?: { readonly upserted?: unknown };
}

/** Changes the documents of the locks. Each method is one durable write. */
export class LockStore {
  readonly #connection: Connection;
  readonly #index: TtlIndex;

  constructor(connection: Connection, index: TtlIndex) {
    this.#connection = connection;
    this.#index = index;
  }

  /** Applies a change if the key has a document. Resolves with the holds that the claims `ids` have afterwards. */
  async update(
    key: string,
    change: Change,
    ids: readonly string[] = [],
    options: UpdateOptions = {},
  ): Promise<EntryView["entries"]> {
    const step = { change, deadline: options.deadline };
    const outcome = await this.#modify<EntryView>(key, [step], (now) => entryView(ids, now), options);
    return outcome(step)?.entries.filter(({ token }) => token !== undefined) ?? [];
  }

  /** Applies the steps in order, to a new document if necessary, and reads where the claims `ids` stand afterwards. */
  async upsert(
    key: string,
    steps: readonly Step[],
    ids: readonly string[],
    isAbandoned: () => boolean,
  ): Promise<Outcome<QueueView>> {
    this.#index.ensure();
    const deadline = Math.max(...steps.map((step) => step.deadline ?? Infinity));
    const options = { deadline, isAbandoned, upsert: true };
    const outcome = await this.#modify<QueueView>(key, steps, (now) => queueView(ids, now), options);
    return (step) => outcome(step) ?? emptyQueue;
  }

  /** Grants a lock whose queue is empty. Resolves with `undefined` if the attempt has to be made with `upsert`. */
  async acquireFree(
    request: ClaimRequest,
    deadline: number,
    isAbandoned: () => boolean,
  ): Promise<QueueView | undefined> {
    if (!this.#connection.isDirect) return undefined;
    this.#index.ensure();
    const build = (): Document => ({
      query: { _id: documentId(request.key) },
      update: freeLockPipeline(request, this.#serverTime(deadline)),
      upsert: true,
      fields: { _id: 0, first: { $first: "$queue" }, now: "$$NOW" },
    });
    const { first, now } = (await this.#findAndModify<{ first?: QueueEntry }>(build, { deadline, isAbandoned })) ?? {};
    // An older entry with this id would not have had its lease restarted.
    const isGranted = first?.id === request.id && first.since?.getTime() === now?.getTime();
    return isGranted ? soleHolderView(first) : undefined;
  }

  /** Renews holds of one key. The result has no entry for a hold that is gone. */
  async renew(key: string, ids: readonly string[], local: RenewalTerms<number>): Promise<Map<string, RenewalOutcome>> {
    const terms = this.#onServerClock(local);
    const holds = await this.update(key, renew(ids, terms), ids, { deadline: local.deadline, isRenewal: true });
    return new Map(
      holds.map(({ id, revoked, expiresAt }): [string, RenewalOutcome] => {
        if (revoked) return [id, "revoked"];
        return [id, expiresAt > terms.heldUntil ? "renewed" : "skipped"];
      }),
    );
  }

  /** Renews holds of several keys. Resolves with true if all of them were renewed. */
  async renewAll(idsByKey: ReadonlyMap<string, readonly string[]>, local: RenewalTerms<number>): Promise<boolean> {
    const ids = selectIds(idsByKey);
    const { deadline } = local;
    const build = (now: Now): Document => {
      const terms = this.#onServerClock(local);
      const queue = liveQueue({ $max: [now, terms.heldUntil] });
      const $expr = { $and: [{ $lt: [now, terms.deadline] }, areRenewable(ids, queue)] };
      return this.#updateKeys([...idsByKey.keys()], renewalPipeline(ids, terms, now), { $expr });
    };
    const { nModified } = await this.#connection.write<{ nModified: number }>(build, { deadline, isRenewal: true });
    return nModified === idsByKey.size;
  }

  /** Removes the entries of claims on several keys. Only a write to a single document can return what it has found. */
  async releaseAll(idsByKey: ReadonlyMap<string, readonly string[]>): Promise<Misses> {
    const keys = [...idsByKey.keys()];
    const ids = selectIds(idsByKey);
    if (keys.length > 1) {
      await this.#connection.write((now) => this.#updateKeys(keys, releasePipeline(ids, now)));
      return () => undefined;
    }
    const { value: previous } = await this.#connection.write<ReleaseReply>((now) => ({
      findAndModify: this.#connection.collection,
      // With a filter on the ids, a miss would write nothing, and even a deposed primary would acknowledge it.
      query: filterByKeys(keys),
      update: releasePipeline(ids, now),
      fields: { _id: 0, token: 1, ids: { $setIntersection: ["$queue.id", idList(ids)] } },
      collation,
    }));
    const found = new Set(previous?.ids);
    return (id) => (found.has(id) ? undefined : { lastToken: tokenOf(previous ?? undefined) ?? 0n });
  }

  async #modify<View>(
    key: string,
    steps: readonly Step[],
    view: (now: Now) => Document,
    options: UpdateOptions & { readonly upsert?: boolean },
  ): Promise<Outcome<View | undefined>> {
    const serverDeadlines = new Map<Step, Date>();
    const withinDeadline = (step: Step): Change => {
      if (step.deadline === undefined) return step.change;
      const notAfter = this.#serverTime(step.deadline);
      serverDeadlines.set(step, notAfter);
      return before(notAfter, step.change);
    };
    const build = (now: Now): Document => ({
      query: { _id: documentId(key), ...(options.onlyIf && { $expr: options.onlyIf(now) }) },
      update: pipeline(steps.map(withinDeadline), now),
      upsert: options.upsert ?? false,
      fields: { _id: 0, view: view(now), now },
    });
    const value = await this.#findAndModify<{ view: View }>(build, options);
    if (value === undefined) return () => undefined;
    return (step) => {
      const notAfter = serverDeadlines.get(step);
      if (notAfter === undefined || value.now < notAfter) return value.view;
      // If the reply was in time, the server's clock may have jumped. A retry has the corrected estimate.
      throw new LockBackendError("The request reached MongoDB after its deadline.", { key, retryable: true });
    };
  }

  async #findAndModify<Fields>(
    build: (now: Now) => Document,
    options: RequestOptions,
  ): Promise<(Fields & { readonly now: Date }) | undefined> {
    const command = (now: Now): Document => ({
      findAndModify: this.#connection.collection,
      ...build(now),
      new: true,
      collation,
    });
    const sentAt = monotonicNow();
    const { value, lastErrorObject } = await this.#connection.write<ModifyReply<Fields>>(command, options);
    if (value === null) return undefined;
    if (lastErrorObject?.upserted !== undefined) this.#index.recordInsert();
    this.#connection.clock.learn(value.now.getTime() * 1_000, sentAt);
    return value;
  }

  #updateKeys(keys: readonly string[], stages: readonly Document[], filter: Document = {}): Document {
    const update = { q: { ...filterByKeys(keys), ...filter }, u: stages, multi: keys.length > 1, collation };
    return { update: this.#connection.collection, updates: [update] };
  }

  #onServerClock(terms: RenewalTerms<number>): RenewalTerms {
    return { ...terms, deadline: this.#serverTime(terms.deadline), heldUntil: this.#serverTime(terms.heldUntil) };
  }

  /** Converts monotonic ms to the server's clock. The estimate is never late. */
  #serverTime(time: number): Date {
    return new Date(this.#connection.clock.at(time) / 1_000);
  }
}
