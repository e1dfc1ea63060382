import { LockConfigError } from "@dlock/core";
import { type TlsFailure, tlsFailure } from "@dlock/core/tls";

/** Advice for people who have to mend a refusal, in the words of their driver. */
export interface TlsAdvice {
  /** For a server that has no TLS. */
  readonly none: string;
  /** To trust a private authority. */
  readonly authority: string;
  /** To show a certificate of one's own. */
  readonly certificate: string;
  /** To ask for no proof who the server is. */
  readonly noProof: string;
}

/** The code of an error that says that the server has no TLS. */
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
  // The server had said in clear that it speaks TLS: it may do so the next time.
  plain: undefined,
};

/**
 * Returns the error for TLS that people have to mend, since waiting does not help; `undefined` for any other failure. `what` names the
 * server.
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
