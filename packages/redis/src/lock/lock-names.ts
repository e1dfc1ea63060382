import { movingSlotsError } from "../client/cluster/cluster-topology.js";
import type { CommandConnections } from "../client/command-connections.js";
import type { ServerConnection } from "../client/driver/driver.js";
import { errorCodeOf } from "../client/errors/error-reply.js";

/** The COUNT for SCAN. The server blocks other clients while it examines this many keys. */
const scanCount = 1_000;
/** The start of a dlock value in any layout. */
const layoutPrefix = /^dlock\d\./;
const layoutPrefixLength = 7;

/** Scans every primary for locks that match the pattern, and yields their names in batches, without the namespace. */
export async function* scanLockNames(
  connections: CommandConnections,
  namespace: string,
  pattern: string,
  isLock: (server: ServerConnection, name: string) => Promise<boolean>,
): AsyncGenerator<readonly string[], void> {
  // Our patterns only know `*`, so escape the other glob characters of Redis.
  const match = escapeGlob(namespace) + pattern.split("*").map(escapeGlob).join("*");
  for await (const server of connections.topology.everyPrimary()) {
    let cursor = "0";
    do {
      const reply = await server.send("SCAN", cursor, "MATCH", match, "COUNT", scanCount);
      const [next, names] = reply as [string | number, readonly string[]];
      cursor = String(next);
      const locks = await Promise.all(names.map((name) => isLock(server, name))).catch(explainRedirect);
      yield names.filter((_, index) => locks[index]).map((name) => name.slice(namespace.length));
    } while (cursor !== "0");
  }
}

/** Checks the value, because the pattern can also match the application's keys and our own auxiliary keys. */
export async function isLockString(server: ServerConnection, name: string): Promise<boolean> {
  try {
    return layoutPrefix.test(String(await server.send("GETRANGE", name, 0, layoutPrefixLength - 1)));
  } catch (error) {
    if (errorCodeOf(error) === "WRONGTYPE") return false;
    throw error;
  }
}

/** Fails the listing on a redirect. The key has moved to a node that we may already have scanned. */
function explainRedirect(error: unknown): never {
  throw ["MOVED", "ASK"].includes(errorCodeOf(error)) ? movingSlotsError(error) : error;
}

function escapeGlob(text: string): string {
  return text.replaceAll(/[*?[\]\\]/g, "\\$&");
}
