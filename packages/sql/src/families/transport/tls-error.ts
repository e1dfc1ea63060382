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

const adviceByKind: Readonly<Record<TlsFailure["kind"], ((advice: TlsAdvice) => string) | undefined>> = {
  authority: (advice) =>
    `a certificate from a trusted authority. To trust a private authority, set ${advice.authority}. ${skipVerificationAdvice(advice)}`,
  host: (advice) =>
    `a certificate for this host. Connect with a name that the certificate lists, or set tls: { servername }. ${skipVerificationAdvice(advice)}`,
  identity: () => "a certificate that tls.checkServerIdentity accepts",
  date: () => "a certificate that is valid now. Renew the server's certificate, or correct the system clock",
  purpose: () => "a server certificate with the extended key usage serverAuth and a strong key",
  client: ({ certificate }) => `a client certificate that the server accepts. Set ${certificate}`,
  version: () => "a TLS version that both sides support. Set tls: { minVersion }",
  // The server had just announced that it supports TLS, so a retry may succeed.
  plain: undefined,
};

/**
 * Converts a TLS failure that retrying cannot fix into a `LockConfigError`, and returns `undefined` for any other
 * failure. `server` identifies the server in the message.
 */
export function tlsConfigError(error: Error, server: string, advice: TlsAdvice): LockConfigError | undefined {
  const refuse = (accepted: string, reason: string) =>
    new LockConfigError({ field: "tls", value: server, accepted: `${accepted} (${reason})`, cause: error });
  if ("code" in error && error.code === noTls) {
    return refuse(`a server that supports TLS. ${advice.noTls}`, error.message);
  }
  const failure = tlsFailure(error);
  const accepted = failure && adviceByKind[failure.kind]?.(advice);
  return accepted === undefined ? undefined : refuse(accepted, failure?.said ?? "");
}

function skipVerificationAdvice({ skipVerification }: TlsAdvice): string {
  return `To skip this check, set ${skipVerification}`;
}
