import { type Address, monotonicNow } from "@dlock/core/adapter";
import { isErrorReply, isAuthFailure } from "../errors/error-reply.js";
import { authError } from "../errors/lock-error.js";
import type { Connection } from "./connection.js";
import { nameOf } from "./server-name.js";

/** An unresponsive sentinel is queried last for this long, because a dead one takes seconds to time out. */
const unresponsivePenaltyMs = 10_000;
const maxSentinels = 100;

/** Discovers the current primary through the sentinels that monitor it. */
export class Sentinels {
  readonly #name: string;
  readonly #createConnection: (sentinel: Address) => Connection;
  /** In the order in which they are queried. */
  #sentinels: readonly Address[];
  /** Keyed by the sentinel's address. */
  readonly #unresponsiveUntil = new Map<string, number>();

  constructor(name: string, seeds: readonly Address[], createConnection: (sentinel: Address) => Connection) {
    this.#name = name;
    this.#sentinels = seeds;
    this.#createConnection = createConnection;
  }

  /** Queries the sentinels in turn for the primary's address. If all of them fail, rejects with the last error. */
  async findPrimary(): Promise<Address> {
    let lastError: unknown;
    for (const sentinel of this.#sentinels) {
      const connection = this.#createConnection(sentinel);
      try {
        await connection.connect();
        this.#unresponsiveUntil.delete(nameOf(sentinel));
        const peersReply = connection.send("SENTINEL", "sentinels", this.#name).catch((error: unknown) => error);
        const primary = await connection.send("SENTINEL", "get-master-addr-by-name", this.#name);
        // For an unknown primary this reply is just null, but the error from SENTINEL SENTINELS explains the problem.
        if (!Array.isArray(primary)) throw await peersReply;
        this.#prefer(sentinel, await peersReply);
        return { host: String(primary[0]), port: Number(primary[1]) };
      } catch (error) {
        if (!isErrorReply(error)) this.#unresponsiveUntil.set(nameOf(sentinel), monotonicNow() + unresponsivePenaltyMs);
        lastError = isAuthFailure(error) ? authError(error, "sentinelPassword") : error;
      } finally {
        connection.end();
      }
    }
    throw lastError;
  }

  /** Moves the first sentinel to the back. It may be partitioned from the others and still report a former primary. */
  rotate(): void {
    const [first, ...others] = this.#sentinels;
    if (first) this.#setOrder([...others, first]);
  }

  /** Moves this sentinel to the front, and appends the new sentinels that it reported. */
  #prefer(sentinel: Address, peersReply: unknown): void {
    const index = this.#sentinels.indexOf(sentinel);
    const known = new Set(this.#sentinels.map(nameOf));
    const discovered = parseSentinels(peersReply).filter((address) => !known.has(nameOf(address)));
    this.#setOrder(
      [...this.#sentinels.slice(index), ...this.#sentinels.slice(0, index), ...discovered].slice(0, maxSentinels),
    );
  }

  #setOrder(sentinels: readonly Address[]): void {
    const isUnresponsive = (a: Address) => (this.#unresponsiveUntil.get(nameOf(a)) ?? 0) > monotonicNow();
    this.#sentinels = sentinels.toSorted((a, b) => Number(isUnresponsive(a)) - Number(isUnresponsive(b)));
  }
}

/**
 * Extracts the addresses from the reply to SENTINEL SENTINELS, which has an array of alternating field names and values
 * for each sentinel.
 */
function parseSentinels(reply: unknown): Address[] {
  if (!Array.isArray(reply)) return [];
  return reply.flatMap((fields: unknown) => {
    if (!Array.isArray(fields)) return [];
    const valueOf = (name: string) => String(fields[fields.indexOf(name) + 1]);
    const [host, port] = [valueOf("ip"), Number(valueOf("port"))];
    return port > 0 && port <= 65_535 ? [{ host, port }] : [];
  });
}
