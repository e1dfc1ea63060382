import { failedWith, replyError } from "./protocol/zookeeper-error.js";

/** A path may take 3 kB, and a server accepts requests of up to 1 MiB. */
const maxNodesPerRequest = 200;
/** The error code for a check that the server skipped because an earlier check in the same transaction failed. */
const notCheckedCode = -2;

interface Caller {
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Checks all paths in one transaction. Resolves with an error code for each path, where 0 means that the node exists.
 */
export type CheckNodes = (paths: readonly string[]) => Promise<readonly number[]>;

/**
 * Checks through the leader that nodes exist, either once or with every heartbeat. A plain read would prove nothing,
 * because any server handles it locally, even a server that lags behind.
 */
export class NodeChecks {
  readonly #checkNodes: CheckNodes;
  readonly #repeated = new Set<{ readonly path: string; readonly onGone: () => void }>();
  /** The callers that the next batch will serve, by path. */
  #waiting = new Map<string, Caller[]>();

  constructor(checkNodes: CheckNodes) {
    this.#checkNodes = checkNodes;
  }

  /** True if no node is registered for repeated checks. */
  get isIdle(): boolean {
    return this.#repeated.size === 0;
  }

  /**
   * Includes the node in every `checkRepeated` until the returned function is called. Calls `onGone` once if the node
   * no longer exists.
   */
  repeat(path: string, onGone: () => void): () => void {
    const entry = { path, onGone };
    this.#repeated.add(entry);
    return () => {
      this.#repeated.delete(entry);
    };
  }

  checkRepeated(): void {
    for (const entry of this.#repeated) {
      this.check(entry.path).catch((error: unknown) => {
        if (!failedWith(error, "NO_NODE") || !this.#repeated.has(entry)) return;
        this.#repeated.delete(entry);
        entry.onGone();
      });
    }
  }

  /**
   * Resolves when the leader confirms that the node exists, and rejects with `NO_NODE` otherwise. Checks from the same
   * tick are batched into one request.
   */
  check(path: string): Promise<void> {
    if (this.#waiting.size === 0) queueMicrotask(() => this.#flush());
    return new Promise((resolve, reject) => {
      this.#waiting.getOrInsert(path, []).push({ resolve, reject });
    });
  }

  #flush(): void {
    const waiting = [...this.#waiting];
    this.#waiting = new Map();
    for (let from = 0; from < waiting.length; from += maxNodesPerRequest) {
      void this.#settle(waiting.slice(from, from + maxNodesPerRequest));
    }
  }

  async #settle(waiting: readonly (readonly [string, readonly Caller[]])[]): Promise<void> {
    try {
      const codes = await this.#checkNodes(waiting.map(([path]) => path));
      const skipped = waiting.filter((_, index) => codes[index] === notCheckedCode);
      for (const [index, [path, callers]] of waiting.entries()) {
        const code = codes[index] ?? 0;
        for (const { resolve, reject } of callers) {
          if (code === 0) resolve();
          else if (code !== notCheckedCode) reject(replyError(code, `check ${path}`));
        }
      }
      // Retry the checks that the server skipped. The failed check is not among them, so the recursion terminates.
      if (skipped.length > 0) await this.#settle(skipped);
    } catch (error) {
      for (const [, callers] of waiting) for (const { reject } of callers) reject(error);
    }
  }
}
