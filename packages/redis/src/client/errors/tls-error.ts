import { isNativeError } from "node:util/types";
import { LockBackendError, LockConfigError, type LockError } from "@dlock/core";
import { type TlsFailure, tlsFailure } from "@dlock/core/tls";

/** Explains a failed TLS handshake. Returns `undefined` if `error` is not a TLS error. */
export function tlsLockError(error: unknown, key?: string): LockError | undefined {
  if (isCertificateDateError(error)) {
    const message = `redis cannot be reached: its certificate is not valid now; ${dateAdvice(error)}`;
    return new LockBackendError(message, { key, cause: error, retryable: true, noEffect: true });
  }
  const failure = tlsFailure(error);
  if (failure === undefined) return undefined;
  return new LockConfigError(
    "tls",
    failure.seen,
    `${adviceFor(failure)}; the handshake ended with: ${failure.said}`,
    key,
    error,
  );
}

/** True if the certificate has expired or is not valid yet. That is a temporary problem on the server's side. */
export function isCertificateDateError(error: unknown): error is Error {
  return tlsFailure(error)?.kind === "date";
}

/**
 * Returns the error for an invalid certificate date on the first connect. It is not retryable, because this server has
 * never shown us a valid certificate.
 */
export function certificateDateConfigError(error: Error): LockConfigError {
  const advice = dateAdvice(error);
  const actual = "a certificate that is not valid now";
  return new LockConfigError({
    field: "tls",
    value: actual,
    accepted: "a valid certificate",
    cause: error,
    message: `The server has ${actual}; ${advice}`,
  });
}

function dateAdvice(error: Error): string {
  return `renew it or correct the clock; the handshake ended with: ${tlsFailure(error)?.said}`;
}

/** Returns the error for a TLS connection to a plaintext port. */
export function plaintextPortError(): LockConfigError {
  const accepted = "the server's TLS port, or a URL without TLS";
  const message = `Cannot start TLS on a port without TLS. Use ${accepted}.`;
  return new LockConfigError({ field: "tls", value: "a port without TLS", accepted, message });
}

/** Returns the error for a plaintext connection to a TLS port. */
export function tlsPortError(): LockConfigError {
  const accepted = "a rediss: URL, ?tls=true or the tls option";
  const message = `The server refused a connection without TLS. Use ${accepted}.`;
  return new LockConfigError({ field: "tls", value: "a connection without TLS", accepted, message });
}

/** Returns the error for options that `node:tls` rejects. */
export function tlsOptionsError(error: unknown): LockConfigError {
  // Node quotes the value after "Received", and it may be a secret.
  const [reason = ""] = (isNativeError(error) ? error.message : String(error)).split(" Received ");
  return new LockConfigError(
    "tls",
    "…",
    `valid options for node:tls, which reported: ${reason.replace(/ ?\(.*\)/s, "")}`,
  );
}

function adviceFor({ kind, wanted: advice }: TlsFailure): string {
  return kind === "host"
    ? advice.replace("in the URL", "that is connected to (a cluster and Sentinel announce theirs)")
    : advice;
}
