import type { EventEmitter } from "node:events";

/** The statement that is running, or else the next one, reports the failure. */
const ignoreError = (): void => {};

/**
 * Keeps a broken connection of a pg client from crashing the process, because Kysely and Drizzle add no error listener.
 * The listener stays, because pg emits the error after the statement has failed. Other values are left alone.
 */
export function guardPgClient(value: unknown): void {
  if (!("connectionParameters" in Object(value))) return;
  const client = value as EventEmitter;
  if (!client.listeners("error").includes(ignoreError)) client.on("error", ignoreError);
}

/** Guards every client of a pg pool, for a library that hides which of them runs the transaction. */
export function guardPgPool(pool: object | undefined): void {
  // This member is undocumented.
  const clients: unknown = pool && Reflect.get(pool, "_clients");
  if (Array.isArray(clients)) clients.forEach(guardPgClient);
}
