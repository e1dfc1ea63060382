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

type Method = (...args: unknown[]) => unknown;

/**
 * Intercepts the dispatcher's `method`, which takes an event name and its arguments. `isOwn` filters events by those
 * arguments.
 */
export function watchEvents(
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

/** Wraps an inherited method on a single object with `around`. Returns a function that removes the wrapper. */
export function intercept(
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
