import { LockConfigError } from "@dlock/core";
import { isErrorReply, isNotLetIn, isNotPermitted, isTransient } from "../errors/error-reply.js";
import { withoutArguments } from "../errors/lock-error.js";
import { wrongServerError } from "../errors/wrong-server.js";

/** Start of the error reply of a cluster that has one database. */
const onlyOne = "ERR SELECT is not allowed in cluster mode";

/**
 * Selects a database. Rejects with `LockConfigError` if the server does not have it, or does not let this user select it. `send` sends a command. `isCluster`:
 * the server is a node of a cluster, as it should be.
 */
export async function selectDatabase(
  send: (command: string, database: number) => Promise<unknown>,
  database: number,
  isCluster = false,
): Promise<void> {
  try {
    await send("SELECT", database);
  } catch (error) {
    const hasOne = isCluster && isErrorReply(error) && error.message.startsWith(onlyOne);
    // These are not about the database: the server is busy, the connection broke, the user may do nothing at all, or it is the wrong server.
    if (!hasOne && (!isErrorReply(error) || isTransient(error) || isNotLetIn(error) || wrongServerError(error))) {
      throw error;
    }
    throw refusalOf(database, error, hasOne);
  }
}

function refusalOf(database: number, error: Error, hasOne: boolean): LockConfigError {
  const accepted = `${acceptedAfter(error, hasOne)}; the server said: ${error.message}`;
  return new LockConfigError("database", database, accepted, undefined, withoutArguments(error));
}

function acceptedAfter(error: unknown, hasOne: boolean): string {
  if (hasOne) return "0, as only clusters of Valkey 9 and later have more (their setting `cluster-databases`)";
  return isNotPermitted(error)
    ? "0, or a user with the right to SELECT (ACL SETUSER … +select)"
    : "a database that the server has (its setting `databases`) and lets this user select";
}
