import { LockConfigError } from "@dlock/core";
import { type TlsFailure, tlsFailure } from "@dlock/core/tls";

/** Advice for TLS error messages, phrased in terms of one driver's settings. */
export interface TlsAdvice {
  /** What to do if the server does not support TLS. */
  readonly none: string;
  /** How to trust a private certificate authority. */
  readonly authority: string;
  /** How to present a client certificate. */
  readonly certificate: string;
  /** How to skip verification of the server. */
  readonly noProof: string;
}

/** The error code for a server that does not support TLS. */
export const noTls = "DLOCK_NO_TLS";

const wanted: Readonly<Record<TlsFailure["kind"], ((advice: TlsAdvice) => string) | undefined>> = {
  authority: (advice) =>
    `a certificate of an authority that is known here: ${advice.authority}, names a private one; ${withoutProof(advice)}`,
  host: (advice) =>
    `a certificate for this host: connect by a name that is in it, or say tls: { servername }; ${withoutProof(advice)}`,
  identity: () => "a certificate that tls.checkServerIdentity takes",
  date: () => "a certificate that is valid now: renew the one of the server, or set the clock right",
  purpose: () => "a certificate for servers, with the extended key usage serverAuth and a strong key",
  client: ({ certificate }) => `a certificate of ours that the server takes: ${certificate}`,
  version: () => "a version of TLS that both sides speak: tls: { minVersion }",
  // The server had just announced that it supports TLS, so a retry may succeed.
  plain: undefined,
};

/**
 * Converts a TLS failure that retrying cannot fix into a `LockConfigError`, and returns `undefined` for any other
 * failure. `server` identifies the server in the message.
 */
export function tlsRefusal(error: Error, what: string, advice: TlsAdvice): LockConfigError | undefined {
  const refuse = (accepted: string, said: string) =>
    new LockConfigError("tls", what, `${accepted} (${said})`, undefined, error);
  if ("code" in error && error.code === noTls) {
    return refuse(`a server with TLS: it has none, or none for us; ${advice.none}`, error.message);
  }
  const failure = tlsFailure(error);
  const accepted = failure && wanted[failure.kind]?.(advice);
  return accepted === undefined ? undefined : refuse(accepted, failure?.said ?? "");
}

function withoutProof({ noProof }: TlsAdvice): string {
  return `${noProof}, asks for no proof who the server is`;
}
