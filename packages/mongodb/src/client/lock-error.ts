import { isLockError, LockBackendError, type LockError } from "@dlock/core";
import { messageOf } from "@dlock/core/adapter";

/** Returns the code with which the server refused a request, such as 13 for `Unauthorized`. */
export function serverCode(error: unknown): number | undefined {
  const { code } = Object(error) as { readonly code?: unknown };
  return typeof code === "number" ? code : undefined;
}

/** Identifies an error by name, because `instanceof` fails for errors from another copy of the driver. */
export function errorName(error: unknown): unknown {
  return Object(error).name;
}

const authenticationFailed = 18;
export const unauthorized = 13;
/** Atlas reports both a failed login and a missing privilege with this code. */
const atlasError = 8000;
/**
 * `CommandNotFound`, `CommandNotSupported`, `InvalidPipelineOperator`, FerretDB's `NotImplemented`, and "not supported"
 * or "unknown stage".
 */
const unsupported = new Set([59, 115, 168, 238, 303, 40_324]);
/** `InvalidNamespace`, `DocumentValidationFailure`, `CommandNotSupportedOnView` and `OptionNotSupportedOnView`. */
const unusableCollection = new Set([73, 121, 166, 167]);
export const maxTimeExpired = 50;
const writeConcernTimeout = 64;
const noServerSelected = new Set<unknown>([
  "MongoServerSelectionError",
  "MongoTopologyClosedError",
  "MongoNotConnectedError",
]);

/**
 * Translates a driver error. `namespace` is the database and the collection, as in `shop.dlock`. `wasSent` is true once
 * the request was handed to the driver.
 */
export function lockError(error: unknown, namespace: string, wasSent: boolean): LockError {
  if (isLockError(error)) return error;
  const noEffect = !wasSent || wasNotExecuted(error);
  if (isReplicationTimeout(error)) return replicationError(noEffect, error);
  const problem = permanentProblem(error, namespace);
  if (problem === undefined) return transientError(error, noEffect);
  return new LockBackendError(problem, { cause: error, noEffect });
}

export function isLoginRejected(error: unknown): boolean {
  const code = serverCode(error);
  return (
    code === authenticationFailed || (code === atlasError && /bad auth|authentication failed/i.test(messageOf(error)))
  );
}

/** True if the primary has applied a write, but stopped waiting for a majority to confirm it. */
export function isReplicationTimeout(error: unknown): boolean {
  return serverCode(error) === writeConcernTimeout;
}

/** Creates the error for a request that timed out because majority writes stall. */
export function replicationError(noEffect: boolean, cause?: unknown): LockBackendError {
  const message =
    "MongoDB's replication is stalled: a majority of the members does not confirm writes in time. Look for a secondary that is down or lags in rs.status().";
  return new LockBackendError(message, { cause, retryable: true, noEffect });
}

/** Wraps a driver error after which a retry may succeed. */
export function transientError(error: unknown, noEffect: boolean = wasNotExecuted(error)): LockError {
  const options = { cause: error, retryable: true, noEffect };
  return new LockBackendError(`The request to MongoDB failed: ${messageOf(error)}`, options);
}

/**
 * True if the error proves that the server did not execute the request. After any other error, a write may have taken
 * effect even though its reply or majority acknowledgement is missing.
 */
function wasNotExecuted(error: unknown): boolean {
  return isLoginRejected(error) || serverCode(error) === unauthorized || noServerSelected.has(errorName(error));
}

/** Explains a failure that a retry cannot fix. Returns `undefined` for all others. */
function permanentProblem(error: unknown, namespace: string): string | undefined {
  const code = serverCode(error) ?? 0;
  const name = errorName(error);
  const reason = messageOf(error);
  if (isLoginRejected(error) || name === "MongoMissingCredentialsError") {
    return "The login to MongoDB failed. Check the user, the password and authSource.";
  }
  if (code === unauthorized) {
    // Omit the server's message, because it quotes the whole command.
    return `MongoDB denied access to ${namespace}. Log in as a user with the actions find, insert and update on it.${databaseHint(namespace)}`;
  }
  if (code === atlasError) {
    return `MongoDB Atlas refused the request (${reason}). Check the user and its roles.${databaseHint(namespace)}`;
  }
  // The driver reports a server that is too old or too new for it as an ordinary failure to select one.
  if (unsupported.has(code) || /reports (?:maximum|minimum) wire version/.test(reason)) {
    return `This server is not supported (${reason}). Use MongoDB 5.0 or later, in a version that your driver supports.`;
  }
  if (reason.includes("does not have journaling enabled")) {
    return "This server has no journal, so a crash would lose its locks. Use WiredTiger without --nojournal.";
  }
  if (unusableCollection.has(code)) return `${namespace} cannot store locks (${reason}). Choose another collection.`;
  if (name === "MongoNotConnectedError") return "The MongoDB client is closed. Close the locks before their client.";
  if (name === "MongoMissingDependencyError") return `The MongoDB driver needs another package: ${reason}`;
  return undefined;
}

/** The URLs that Atlas hands out name no database, and most users have no access to the driver's default. */
function databaseHint(namespace: string): string {
  if (!namespace.startsWith("test.")) return "";
  return ' The driver uses the database "test" if the URL has none. Name your database in the URL, as in mongodb+srv://host/shop.';
}
