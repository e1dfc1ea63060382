import { isTransient } from "../errors/error-reply.js";
import type { ServerConnection } from "./driver.js";

/**
 * Resolves with one section of INFO, or with `""` if the server or the user's permissions do not allow that command.
 * Rejects after a transient error, which would otherwise switch off the checks for a whole connection.
 */
export function readInfo(server: ServerConnection, section: string): Promise<string> {
  return server.send("info", section).then(String, (error: unknown) => {
    if (isTransient(error)) throw error;
    return "";
  });
}

/** Returns a field of INFO, or `undefined` if the server does not report it. */
export function fieldOf(info: string, name: string): string | undefined {
  return new RegExp(`^${name}:(\\S+)`, "m").exec(info)?.[1];
}
