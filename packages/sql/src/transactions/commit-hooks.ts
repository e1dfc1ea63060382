/** How far a COMMIT has come. Libraries reject in the same way for a failed COMMIT and for a hook of the application that failed around it. */
export interface CommitProgress {
  /** `unsent`: a hook before the COMMIT has failed. */
  state(): "unsent" | "committed" | "unknown";
  /** Leaves the objects of the library as they were. */
  stop(): void;
}

/** Mostly undocumented. Tests pin each member against its library. */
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

/** Watches the COMMIT of a transaction of TypeORM, MikroORM or Sequelize. Other libraries have no hooks. */
export function watchCommit(given: unknown): CommitProgress {
  const trx = Object(given) as HookedTransaction;
  if (trx.queryRunner?.broadcaster) return watchEvents(trx.queryRunner.broadcaster, "broadcast");
  if (typeof trx.getEventManager === "function") {
    // Forks may share their event manager, and the COMMIT of another fork says nothing about this one.
    const own = trx.getTransactionContext?.();
    const isOwn = (args: unknown): boolean => (Object(args) as { readonly transaction?: unknown }).transaction === own;
    return watchEvents(trx.getEventManager(), "dispatchEvent", isOwn);
  }
  if (typeof trx.forceCleanup === "function") return watchSequelize(trx);
  return { state: () => "unknown", stop: () => {} };
}

/** `method` runs the hooks of the event that its first argument names. `isOwn` gets its second argument. */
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

/** Sequelize runs its `afterCommit` hooks after a failed COMMIT too, but then it calls `forceCleanup` instead of `cleanup`. */
function watchSequelize(trx: HookedTransaction): CommitProgress {
  let isClean = false;
  const stop = intercept(trx, "cleanup", (cleanup) => {
    isClean = true;
    return cleanup();
  });
  return { state: () => (isClean && trx.finished === "commit" ? "committed" : "unknown"), stop };
}

/** Puts `around` in place of an inherited method of one object. Returns a function that undoes this. */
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
