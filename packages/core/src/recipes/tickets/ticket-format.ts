import { checkKey } from "../../contract/text.js";
import { LockConfigError } from "../../errors/config-error.js";

/** The id comes last and has a fixed length, so that a truncated ticket is malformed instead of naming another key. */
const ticketPattern = /^dlock-ticket1\.([\w-]+)\.([\da-f]{32})$/;

export function formatTicket(key: string, ticketId: string): string {
  return `dlock-ticket1.${Buffer.from(key).toString("base64url")}.${ticketId}`;
}

export function parseTicket(ticket: unknown): { readonly key: string; readonly ticketId: string } {
  const [, encodedKey = "", ticketId] = (typeof ticket === "string" && ticketPattern.exec(ticket)) || [];
  const key = Buffer.from(encodedKey, "base64url").toString();
  if (ticketId !== undefined && Buffer.from(key).toString("base64url") === encodedKey) {
    return { key: checkKey(key, "ticket"), ticketId };
  }
  // The value is left out, because a slightly damaged ticket still gives access to its lock.
  const message = "The ticket is malformed. Pass the string that createTicket returned, unchanged.";
  throw new LockConfigError({
    field: "ticket",
    value: typeof ticket,
    accepted: "a string that createTicket returned",
    message,
  });
}
