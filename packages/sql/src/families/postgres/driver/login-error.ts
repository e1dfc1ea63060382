import { LockConfigError } from "@dlock/core";
import { truncatedMessage } from "../../transport/error-code.js";
import { tlsConfigError } from "../../transport/tls-error.js";

const certificate = "sslcert=client.pem&sslkey=client.key in the URL, or tls: { cert, key }";
const advice = {
  noTls: "Enable ssl on the server, or set sslmode=disable",
  authority: "sslrootcert=ca.pem in the URL, or tls: { ca }",
  certificate,
  skipVerification: "sslmode=no-verify, or tls: { rejectUnauthorized: false }",
};

/** Maps login errors to advice. It matches on messages, because servers and poolers use different codes. */
const adviceByMessage: readonly (readonly [RegExp, string])[] = [
  [
    /no pg_hba\.conf entry.*(?:no encryption|SSL off)|^SSL (?:connection is )?required/is,
    "a login that the server accepts. It may require TLS (sslmode=verify-full)",
  ],
  // PgBouncer uses this message for every rule that rejects a client.
  [/^login rejected/i, "a login that the server accepts. It may require TLS (sslmode=verify-full) or a different user"],
  [/valid client certificate/i, `a login with a client certificate. Set ${certificate}`],
  [/certificate authentication failed/i, `a client certificate for this user. Set ${certificate}`],
  [/client password must be a (?:non-empty )?string/i, "a password in the URL, because the server requires one"],
  [
    /^(?:SASL|password|\w+) authentication failed|^no such (?:user|database)|^(?:user|database|role) .*does not exist|^unsupported startup parameter|^tenant(?: or |\/)user .*not found|^address not in tenant allow.?list|^(?:server login failed|empty password)/i,
    "a login that the server accepts",
  ],
];

/**
 * Converts a login failure that retrying cannot fix into a `LockConfigError`, and returns `undefined` for any other
 * failure. `server` identifies the server in the message.
 */
export function postgresLoginError(error: Error, server: string): LockConfigError | undefined {
  const tlsError = tlsConfigError(error, server, advice);
  if (tlsError !== undefined) return tlsError;
  const { severity } = error as { readonly severity?: unknown };
  if (severity === undefined && !error.message.startsWith("SASL: ")) return undefined;
  const text = truncatedMessage(error);
  // Some poolers prefix the message with an error name in parentheses.
  const reason = text.replace(/^\(E[A-Z]+\) /, "");
  const accepted = adviceByMessage.find(([pattern]) => pattern.test(reason))?.[1];
  return accepted === undefined
    ? undefined
    : new LockConfigError({ field: "database", value: server, accepted: `${accepted}: ${text}`, cause: error });
}
