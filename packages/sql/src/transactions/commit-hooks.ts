/**
 * Tracks how far a COMMIT got. Libraries reject in the same way whether the COMMIT failed or one of the application's
 * commit hooks did.
 */
export interface CommitProgress {
  /** `unsent` means that a hook failed before the COMMIT was sent. */
  state(): "unsent" | "committed" | "unknown";
  /** Restores the library's objects to their original state. */
  stop(): void;
}

/** Most of these members are undocumented, so tests check each one against the real library. */
interface HookedTransaction {
  /** TypeORM */
  readonly queryRunner?: { readonly broadcaster?: object };
  /** MikroORM */
  getEventManager?(): object;
  getTransactionContext?(): unknown;
  /** Sequelize */
  readonly forceCleanup?: unknown;
  readonly finished?: string;
}

type Method = (...args: unknown[]) => unknown;

/** Watches the COMMIT of a TypeORM, MikroORM or Sequelize transaction. The other libraries have no commit hooks. */
export function watchCommit(value: unknown): CommitProgress {
  const trx = Object(value) as HookedTransaction;
  if (trx.queryRunner?.broadcaster) return watchEvents(trx.queryRunner.broadcaster, "broadcast");
  if (typeof trx.getEventManager === "function") {
    // Forked entity managers can share an event manager, so ignore the events of other transactions.
    const own = trx.getTransactionContext?.();
    const isOwn = (args: unknown): boolean => (Object(args) as { readonly transaction?: unknown }).transaction === own;
    return watchEvents(trx.getEventManager(), "dispatchEvent", isOwn);
  }
  if (typeof trx.forceCleanup === "function") return watchSequelize(trx);
  return { state: () => "unknown", stop: () => {} };
}

/**
 * Intercepts the dispatcher's `method`, which takes an event name and its arguments. `isOwn` filters events by those
 * arguments.
 */
function watchEvents(
  dispatcher: object,
  method: string,
  isOwn: (args: unknown) => boolean = () => true,
): CommitProgress {
  let state: ReturnType<CommitProgress["state"]> = "unknown";
  const stop = intercept(dispatcher, method, async (dispatch, [event, args]) => {
    if (!isOwn(args)) return dispatch();
    if (/^afterTransactionCommit$/i.test(String(event))) state = "committed";
    try {
      return await dispatch();
    } catch (error) {
      if (/^beforeTransactionCommit$/i.test(String(event))) state = "unsent";
      throw error;
    }
  });
  return { state: () => state, stop };
}

/**
 * Sequelize runs `afterCommit` hooks even after a failed COMMIT, but in that case it calls `forceCleanup` instead of
 * `cleanup`.
 */
function watchSequelize(trx: HookedTransaction): CommitProgress {
  let isClean = false;
  const stop = intercept(trx, "cleanup", (cleanup) => {
    isClean = true;
    return cleanup();
  });
  return { state: () => (isClean && trx.finished === "commit" ? "committed" : "unknown"), stop };
}

/** Wraps an inherited method on a single object with `around`. Returns a function that removes the wrapper. */
function intercept(
  object: object,
  name: string,
  around: (call: () => unknown, args: readonly unknown[]) => unknown,
): () => void {
  const methods = object as Record<string, Method | undefined>;
  const original = methods[name];
  if (typeof original !== "function" || Object.hasOwn(object, name)) return () => {};
  methods[name] = (...args) => around(() => original.apply(object, args), args);
  return () => {
    delete methods[name];
  };
}
