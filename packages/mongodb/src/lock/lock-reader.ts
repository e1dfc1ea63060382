import { Batch } from "@dlock/core/adapter";
import type { Connection } from "../client/connection.js";
import { liveQueue } from "./changes.js";
import { collation, documentId, filterByKeys, type LockState } from "./lock-document.js";
import { emptyQueue, type QueueView, queueView } from "./queue-view.js";

interface Read {
  readonly key: string;
  readonly resolve: (state: Promise<LockState | undefined>) => void;
}

interface Poll {
  readonly key: string;
  readonly id: string;
  readonly resolve: (view: Promise<QueueView>) => void;
}

/** The number of documents that fit into the first reply of a cursor. */
const pageSize = 100;

/** Reads the documents of the locks, which proves no hold. The reads of one turn of the event loop share a request. */
export class LockReader {
  readonly #connection: Connection;
  readonly #reads = new Batch<Read>((reads) => this.#readAll(reads), pageSize);
  readonly #polls = new Batch<Poll>((polls) => this.#pollAll(polls), pageSize);

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Reads the whole queue of a key. */
  read(key: string): Promise<LockState | undefined> {
    return new Promise((resolve) => this.#reads.add({ key, resolve }));
  }

  /** Reads where a waiter stands in the queue. */
  poll(key: string, id: string): Promise<QueueView> {
    return new Promise((resolve) => this.#polls.add({ key, id, resolve }));
  }

  /** Yields the keys that may have a holder or a waiter. Each page is a request, so no cursor stays open. */
  async *keys(): AsyncGenerator<readonly string[]> {
    const options = { projection: { key: 1 }, sort: { _id: 1 }, limit: pageSize } as const;
    let lastKey: string | undefined = "";
    while (lastKey !== undefined) {
      const filter = { _id: { $gt: documentId(lastKey) }, "queue.0": { $exists: true } };
      const page: readonly { key: string }[] = await this.#connection.find<{ key: string }>(filter, () => options);
      yield page.map(({ key }) => key);
      lastKey = page[pageSize - 1]?.key;
    }
  }

  #readAll(reads: readonly Read[]): void {
    const found = this.#connection.find<LockState>(filterByKeys(reads.map(({ key }) => key)), (now) => ({
      projection: { _id: 0, key: 1, now, queue: liveQueue(now) },
    }));
    for (const { key, resolve } of reads) {
      resolve(found.then((states) => states.find((state) => state.key === key)));
    }
  }

  #pollAll(polls: readonly Poll[]): void {
    const filter = filterByKeys(polls.map(({ key }) => key));
    const ids = polls.map(({ id }) => id);
    const found = this.#connection.find<{ key: string; view: QueueView }>(filter, (now) => ({
      projection: { _id: 0, key: 1, view: queueView(ids, now) },
      collation,
    }));
    for (const { key, resolve } of polls) {
      resolve(found.then((documents) => documents.find((document) => document.key === key)?.view ?? emptyQueue));
    }
  }
}
