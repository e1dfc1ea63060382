import { LockConfigError } from "@dlock/core";
import { type TlsFailure, tlsFailure } from "@dlock/core/tls";

/** Advice for TLS error messages, phrased in terms of one driver's settings. */
export interface TlsAdvice {
  /** What to do if the server does not support TLS. */
  readonly noTls: string;
  /** How to trust a private certificate authority. */
  readonly authority: string;
  /** How to present a client certificate. */
  readonly certificate: string;
  /** How to skip verification of the server. */
  readonly skipVerification: string;
}

/** The error code for a server that does not support TLS. */
export const noTls = "DLOCK_NO_TLS";

/** What would be accepted, and the sentences that say how to get there. Without those, the message says to use it. */
type Remedy = readonly [accepted: string, advice?: string];

const remedyByKind: Readonly<Record<TlsFailure["kind"], ((advice: TlsAdvice) => Remedy) | undefined>> = {
  authority: ({ authority, skipVerification }) => [
    "a certificate from a trusted authority",
    `To trust a private authority, set ${authority}. To skip this check, set ${skipVerification}`,
  ],
  host: ({ skipVerification }) => [
    "a certificate for this host",
    `Connect with a name that the certificate lists, or set tls: { servername }. To skip this check, set ${skipVerification}`,
  ],
  identity: () => ["a certificate that tls.checkServerIdentity accepts"],
  date: () => ["a certificate that is valid now", "Renew the server's certificate, or correct the system clock"],
  purpose: () => ["a server certificate with the extended key usage serverAuth and a strong key"],
  client: ({ certificate }) => ["a client certificate that the server accepts", `Set ${certificate}`],
  version: () => ["a TLS version that both sides support", "Set tls: { minVersion }"],
  // The server had just announced that it supports TLS, so a retry may succeed.
  plain: undefined,
};

/**
 * Converts a TLS failure that retrying cannot fix into a `LockConfigError`, and returns `undefined` for any other
 * failure. `server` identifies the server in the message.
 */
export function tlsConfigError(error: Error, server: string, advice: TlsAdvice): LockConfigError | undefined {
  const refuse = (problem: string, reason: string, remedy: Remedy): LockConfigError => {
    const [wanted, fix = `Use ${wanted}`] = remedy;
    const accepted = `${remedy.join(". ")} (${reason})`;
    const message = `The TLS handshake with ${nameOf(server)} failed because of ${problem} (${reason}). ${fix}.`;
    return new LockConfigError({ field: "tls", value: server, accepted, cause: error, message });
  };
  // The second code is that of mysql2.
  if ("code" in error && (error.code === noTls || error.code === "HANDSHAKE_NO_SSL_SUPPORT")) {
    return refuse("a port without TLS", error.message, ["a server that supports TLS", advice.noTls]);
  }
  const failure = tlsFailure(error);
  const remedy = failure && remedyByKind[failure.kind]?.(advice);
  return failure && remedy && refuse(failure.seen, failure.said, remedy);
}

/** Returns the message for a failed login. `reason` comes from the server or the driver. */
export function loginFailure(server: string, reason: string, advice: string): string {
  return `The login to ${nameOf(server)} failed (${reason}). ${advice}.`;
}

/** The label of an application's pool is not a URL, and does not fit into these sentences. */
function nameOf(server: string): string {
  return /^[\w+]+:\/\//.test(server) ? server : "the database";
}
