import { type Address, monotonicNow } from "@dlock/core/adapter";
import { isErrorReply, isNotLetIn } from "../errors/error-reply.js";
import { notLetInError } from "../errors/lock-error.js";
import type { Connection } from "./connection.js";
import { nameOf } from "./server-name.js";

/** An unresponsive sentinel is queried last for this long, because a dead one takes seconds to time out. */
const silentPause = 10_000;
const mostSentinels = 100;

/** Discovers the current primary through the sentinels that monitor it. */
export class Sentinels {
  readonly #name: string;
  readonly #connectionTo: (sentinel: Address) => Connection;
  /** In the order in which they are queried. */
  #inOrder: readonly Address[];
  /** Keyed by the sentinel's address. */
  readonly #silentUntil = new Map<string, number>();

  constructor(name: string, given: readonly Address[], connectionTo: (sentinel: Address) => Connection) {
    this.#name = name;
    this.#inOrder = given;
    this.#connectionTo = connectionTo;
  }

  /** Queries the sentinels in turn for the primary's address. If all of them fail, rejects with the last error. */
  async findPrimary(): Promise<Address> {
    let reason: unknown;
    for (const sentinel of this.#inOrder) {
      const connection = this.#connectionTo(sentinel);
      try {
        await connection.connect();
        this.#silentUntil.delete(nameOf(sentinel));
        const others = connection.send("SENTINEL", "sentinels", this.#name).catch((error: unknown) => error);
        const primary = await connection.send("SENTINEL", "get-master-addr-by-name", this.#name);
        // For an unknown primary this reply is just null, but the error from SENTINEL SENTINELS explains the problem.
        if (!Array.isArray(primary)) throw await others;
        this.#begin(sentinel, await others);
        return { host: String(primary[0]), port: Number(primary[1]) };
      } catch (error) {
        if (!isErrorReply(error)) this.#silentUntil.set(nameOf(sentinel), monotonicNow() + silentPause);
        reason = isNotLetIn(error) ? notLetInError(error, "sentinelPassword") : error;
      } finally {
        connection.end();
      }
    }
    throw reason;
  }

  /** Moves the first sentinel to the back. It may be partitioned from the others and still report a former primary. */
  distrust(): void {
    const [first, ...others] = this.#inOrder;
    if (first) this.#order([...others, first]);
  }

  /** Moves this sentinel to the front, and appends the new sentinels that it reported. */
  #begin(sentinel: Address, others: unknown): void {
    const place = this.#inOrder.indexOf(sentinel);
    const known = new Set(this.#inOrder.map(nameOf));
    const told = addressesIn(others).filter((one) => !known.has(nameOf(one)));
    this.#order([...this.#inOrder.slice(place), ...this.#inOrder.slice(0, place), ...told].slice(0, mostSentinels));
  }

  #order(sentinels: readonly Address[]): void {
    const isSilent = (one: Address) => (this.#silentUntil.get(nameOf(one)) ?? 0) > monotonicNow();
    this.#inOrder = sentinels.toSorted((one, other) => Number(isSilent(one)) - Number(isSilent(other)));
  }
}

/**
 * Extracts the addresses from the reply to SENTINEL SENTINELS, which has an array of alternating field names and values
 * for each sentinel.
 */
function addressesIn(answer: unknown): Address[] {
  if (!Array.isArray(answer)) return [];
  return answer.flatMap((fields: unknown) => {
    if (!Array.isArray(fields)) return [];
    const valueOf = (name: string) => String(fields[fields.indexOf(name) + 1]);
    const [host, port] = [valueOf("ip"), Number(valueOf("port"))];
    return port > 0 && port <= 65_535 ? [{ host, port }] : [];
  });
}
