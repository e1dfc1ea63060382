import { movingSlotsError } from "../client/cluster-topology.js";
import type { CommandConnections } from "../client/command-connections.js";
import type { ServerConnection } from "../client/driver/driver.js";
import { errorCodeOf } from "../client/errors/error-reply.js";

/** Names that the server looks at for one answer. It answers nobody else meanwhile. */
const scanned = 1_000;
/** How the value of a lock of dlock begins, in every layout. */
const mark = /^dlock\d\./;
const markLength = 7;

/** Finds the Redis keys that begin with a namespace and have a lock, on every primary, a part at a time. */
export async function* lockNames(
  connections: CommandConnections,
  namespace: string,
  pattern: string,
  isLock: (server: ServerConnection, name: string) => Promise<boolean>,
): AsyncGenerator<readonly string[], void> {
  // The pattern of Redis has more special characters than ours.
  const match = escaped(namespace) + pattern.split("*").map(escaped).join("*");
  for await (const server of connections.topology.everyPrimary()) {
    let cursor = "0";
    do {
      const reply = await server.send("SCAN", cursor, "MATCH", match, "COUNT", scanned);
      const [next, names] = reply as [string | number, readonly string[]];
      cursor = String(next);
      const locks = await Promise.all(names.map((name) => isLock(server, name))).catch(explainRedirect);
      yield names.filter((_, index) => locks[index]).map((name) => name.slice(namespace.length));
    } while (cursor !== "0");
  }
}

/** Other keys may fit the pattern too: the application's own, and those in which dlock keeps its queues. */
export async function isLockString(server: ServerConnection, name: string): Promise<boolean> {
  try {
    return mark.test(String(await server.send("GETRANGE", name, 0, markLength - 1)));
  } catch (error) {
    if (errorCodeOf(error) === "WRONGTYPE") return false;
    throw error;
  }
}

/** A redirect says nothing about the key, and its new node may have been scanned already. */
function explainRedirect(error: unknown): never {
  throw ["MOVED", "ASK"].includes(errorCodeOf(error)) ? movingSlotsError(error) : error;
}

function escaped(text: string): string {
  return text.replaceAll(/[*?[\]\\]/g, "\\$&");
}
