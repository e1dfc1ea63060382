import { LockConfigError } from "@dlock/core";
import { isErrorReply, isAuthFailure, isNotPermitted, isTransient } from "../errors/error-reply.js";
import { redactCommand } from "../errors/lock-error.js";
import { wrongServerError } from "../errors/wrong-server.js";

/** The error reply of a cluster that only supports database 0. */
const singleDatabaseReply = "ERR SELECT is not allowed in cluster mode";

/**
 * Sends SELECT. Rejects with `LockConfigError` if the database does not exist or the user may not select it.
 * `isCluster` means that the server is expected to be a cluster node.
 */
export async function selectDatabase(
  send: (command: string, database: number) => Promise<unknown>,
  database: number,
  isCluster = false,
): Promise<void> {
  try {
    await send("SELECT", database);
  } catch (error) {
    const hasSingleDatabase = isCluster && isErrorReply(error) && error.message.startsWith(singleDatabaseReply);
    // These errors are not about the database: the connection broke, the server is busy, authentication failed, or it
    // is the wrong kind of server.
    if (
      !hasSingleDatabase &&
      (!isErrorReply(error) || isTransient(error) || isAuthFailure(error) || wrongServerError(error))
    ) {
      throw error;
    }
    throw selectError(database, error, hasSingleDatabase);
  }
}

function selectError(database: number, error: Error, hasSingleDatabase: boolean): LockConfigError {
  const accepted = `${describeAccepted(error, hasSingleDatabase)}; the server replied: ${error.message}`;
  return new LockConfigError({ field: "database", value: database, accepted, cause: redactCommand(error) });
}

function describeAccepted(error: unknown, hasSingleDatabase: boolean): string {
  if (hasSingleDatabase) {
    return "0, because only clusters of Valkey 9 and later have more databases (see the setting `cluster-databases`)";
  }
  return isNotPermitted(error)
    ? "0, or a user with permission to run SELECT (ACL SETUSER … +select)"
    : "a database that exists (see the setting `databases`) and that this user may select";
}
