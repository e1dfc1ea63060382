import { randomUUID } from "node:crypto";
import type { Connection } from "./connection.js";

/**
 * Resolves with true if each connection has a session of its own although the server gives that another number than whoever stands between,
 * as Neon's proxy does. `connect` logs in under a name, and `nameAtStart` asks a session for the one with which it began: a pooler logs in by
 * itself, or lends one connection the session of another.
 */
export async function haveOwnSessions(
  connect: (name: string) => Promise<Connection>,
  nameAtStart: string,
): Promise<boolean> {
  const opened = new Map<string, Connection>();
  const isOwn = async (name: string) => {
    const [row] = (await opened.get(name)?.ask(nameAtStart)) ?? [];
    return row?.["name"] === name;
  };
  const [first, second] = [`dlock ${randomUUID()}`, `dlock ${randomUUID()}`];
  try {
    // A pooler lends the session that was given back last, or the one that was given back first.
    for (const name of [first, second, first, first]) {
      if (!opened.has(name)) opened.set(name, await connect(name));
      if (!(await isOwn(name))) return false;
    }
    return true;
  } finally {
    for (const connection of opened.values()) void connection.close();
  }
}
