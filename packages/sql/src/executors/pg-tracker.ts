/** The members that a client has but a pool does not. */
interface PgSession {
  readonly connection?: PgConnection;
  /** Older versions of pg lack this method. */
  getTransactionStatus?(): string | null;
  on?(event: "error", listener: () => void): unknown;
  off?(event: "error", listener: () => void): unknown;
}

/** This event is undocumented, and was checked from pg 8.14.0 to 8.23.1. */
interface PgConnection {
  on(event: "readyForQuery", listener: (message: { readonly status: string }) => void): unknown;
}

/**
 * Without an error listener, losing an idle connection (for example during a lock wait) would be an uncaught exception.
 * The next statement reports the failure.
 */
const ignoreError = (): void => {};

/** Tracks the transaction that a client is in, using the status that the server sends after each statement. */
export class TransactionTracker {
  readonly #client: PgSession;
  #current: PromiseWithResolvers<void> | undefined;
  #isKnown: boolean;

  constructor(client: PgSession, connection: PgConnection) {
    this.#client = client;
    const known = client.getTransactionStatus?.() ?? undefined;
    this.#isKnown = known !== undefined;
    this.#recordStatus(known ?? "T");
    connection.on("readyForQuery", ({ status }) => {
      this.#isKnown = true;
      this.#recordStatus(status);
    });
  }

  /** The open transaction, if there is one. Its promise resolves when it ends. */
  get current(): PromiseWithResolvers<void> | undefined {
    return this.#current;
  }

  /** False until the server has reported a status. */
  get isKnown(): boolean {
    return this.#isKnown;
  }

  /** The status is `I` when idle, and `T` or `E` inside a transaction. */
  #recordStatus(status: string): void {
    if (status === "I") {
      this.#client.off?.("error", ignoreError);
      this.#current?.resolve();
      this.#current = undefined;
    } else if (this.#current === undefined) {
      this.#client.on?.("error", ignoreError);
      this.#current = Promise.withResolvers();
    }
  }
}

const trackers = new WeakMap<object, TransactionTracker>();

/** Returns the tracker of a pg client. A pool, a client of pg.native and the objects of other drivers have none. */
export function trackerOf(value: unknown): TransactionTracker | undefined {
  const client = Object(value) as PgSession;
  const { connection } = client;
  if (typeof connection?.on !== "function") return undefined;
  return trackers.getOrInsertComputed(client, () => new TransactionTracker(client, connection));
}
