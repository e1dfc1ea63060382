import { newId } from "@dlock/core/adapter";
import type { Connection } from "./connection.js";

/**
 * Checks whether each connection has a dedicated session, even though a proxy (such as Neon's) reports a different
 * session ID than the server.
 *
 * `connect` logs in under a unique name, and the `nameAtStart` query returns the name that the session started with.
 * The two differ behind a pooler, which either logs in on its own or gives one connection the session of another.
 */
export async function hasDedicatedSessions(
  connect: (name: string) => Promise<Connection>,
  nameAtStart: string,
): Promise<boolean> {
  const connections = new Map<string, Connection>();
  const hasOwnSession = async (name: string) => {
    const [row] = (await connections.get(name)?.queryRows(nameAtStart)) ?? [];
    return row?.["name"] === name;
  };
  const [first, second] = [`dlock ${newId()}`, `dlock ${newId()}`];
  try {
    // This order exposes both kinds of pooler: those that reuse sessions LIFO and those that reuse them FIFO.
    for (const name of [first, second, first, first]) {
      if (!connections.has(name)) connections.set(name, await connect(name));
      if (!(await hasOwnSession(name))) return false;
    }
    return true;
  } finally {
    for (const connection of connections.values()) void connection.close();
  }
}
