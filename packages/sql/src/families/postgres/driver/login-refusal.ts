import { LockConfigError } from "@dlock/core";
import { textOf } from "../../transport/error-code.js";
import { tlsRefusal } from "../../transport/tls-refusal.js";

const certificate = "sslcert=client.pem&sslkey=client.key in the URL, or tls: { cert, key }";
const advice = {
  none: "turn ssl on there, or ask for sslmode=disable",
  authority: "sslrootcert=ca.pem in the URL, or tls: { ca }",
  certificate,
  noProof: "sslmode=no-verify, or tls: { rejectUnauthorized: false }",
};

/** Maps login errors to advice. It matches on messages, because servers and poolers use different codes. */
const said: readonly (readonly [RegExp, string])[] = [
  [
    /no pg_hba\.conf entry.*(?:no encryption|SSL off)|^SSL (?:connection is )?required/is,
    "one that lets us in; over TLS it may: sslmode=verify-full",
  ],
  // PgBouncer uses this message for every rule that rejects a client.
  [/^login rejected/i, "one that lets us in; it may do so over TLS (sslmode=verify-full), or another user"],
  [/valid client certificate/i, `one that lets us in: a certificate of ours, ${certificate}`],
  [/certificate authentication failed/i, `one that lets us in: a certificate for this user, ${certificate}`],
  [
    /client password must be a (?:non-empty )?string/i,
    "one that lets us in without a password, or the password in the URL",
  ],
  [
    /^(?:SASL|password|\w+) authentication failed|^no such (?:user|database)|^(?:user|database|role) .*does not exist|^unsupported startup parameter|^tenant(?: or |\/)user .*not found|^address not in tenant allow.?list|^(?:server login failed|empty password)/i,
    "one that lets us in",
  ],
];

/**
 * Converts a login failure that retrying cannot fix into a `LockConfigError`, and returns `undefined` for any other
 * failure. `server` identifies the server in the message.
 */
export function postgresRefusal(error: Error, what: string): LockConfigError | undefined {
  const refusal = tlsRefusal(error, what, advice);
  if (refusal !== undefined) return refusal;
  const { severity } = error as { readonly severity?: unknown };
  if (severity === undefined && !error.message.startsWith("SASL: ")) return undefined;
  const text = textOf(error);
  // Some poolers prefix the message with an error name in parentheses.
  const reason = text.replace(/^\(E[A-Z]+\) /, "");
  const wanted = said.find(([pattern]) => pattern.test(reason))?.[1];
  return wanted === undefined
    ? undefined
    : new LockConfigError("database", what, `${wanted}: ${text}`, undefined, error);
}
