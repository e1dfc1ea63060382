// The driver treats a failed TLS handshake like an outage, and reveals the reason only after its own timeout.
import { LockBackendError, LockConfigError, type LockError } from "@dlock/core";
import { type TlsFailure, tlsFailure } from "@dlock/core/tls";
import type { MongoClient, TopologyDescriptionChangedEvent } from "mongodb";

const adviceByKind: Readonly<Record<TlsFailure["kind"], string>> = {
  authority: "Set tlsCAFile to the certificate of the authority that issued the server's certificate",
  host: "Connect with a host name that the server's certificate lists",
  identity: "Use a certificate that checkServerIdentity accepts",
  date: "Renew the server's certificate, or correct the system clock",
  purpose: "Give the server a certificate with the extended key usage serverAuth and a strong key",
  client: "Set tlsCertificateKeyFile to a client certificate that the server accepts",
  version: "Enable a TLS version that both sides support",
  plain: "Connect to a port with TLS, or set tls=false",
};

/** Reports when the TLS handshake has failed with every server of a client. */
export class HandshakeWatch {
  /** Set for as long as no server accepts the handshake. */
  #error: LockError | undefined;
  readonly #waiting = new Set<(error: LockError) => void>();
  readonly #client: MongoClient;

  constructor(client: MongoClient) {
    this.#client = client;
    if (client.options.tls) client.on("topologyDescriptionChanged", this.#onChange);
  }

  /** Settles like `reply`, but rejects as soon as the driver finds that no server accepts the handshake. */
  race<Reply>(reply: Promise<Reply>): Promise<Reply> {
    return new Promise((resolve, reject) => {
      if (this.#error !== undefined) reject(this.#error);
      this.#waiting.add(reject);
      void reply.then(resolve, reject).finally(() => this.#waiting.delete(reject));
    });
  }

  stop(): void {
    this.#client.off("topologyDescriptionChanged", this.#onChange);
    this.#error = undefined;
  }

  readonly #onChange = ({ newDescription }: TopologyDescriptionChangedEvent): void => {
    const servers = [...newDescription.servers.values()];
    const errors = servers.map(({ address, error }) => handshakeError(address, error));
    const hasFailedEverywhere = servers.every(({ error }) => error);
    // A member that is merely down may come back with a valid certificate, so only a unanimous verdict is final.
    const first = hasFailedEverywhere ? errors.find((error) => error !== undefined) : undefined;
    const isFinal = errors.every((error) => error instanceof LockConfigError);
    this.#error = first === undefined || isFinal ? first : asOutage(first);
    if (this.#error === undefined) return;
    for (const reject of this.#waiting) reject(this.#error);
  };
}

/** Returns a retryable error with the same message, for a failure that came before the request was sent. */
export function asOutage(error: LockError): LockBackendError {
  return new LockBackendError(error.message, { cause: error.cause, retryable: true, noEffect: true });
}

function handshakeError(address: string, error: Error | null): LockError | undefined {
  if (!error) return undefined;
  const failure = tlsFailure(error.cause) ?? tlsFailure(error);
  if (failure !== undefined) {
    const message = `The TLS handshake with MongoDB at ${address} failed because of ${failure.seen} (${failure.said}). ${adviceByKind[failure.kind]}.`;
    return new LockConfigError({
      field: "tls",
      value: address,
      accepted: "a TLS handshake that succeeds",
      message,
      cause: error,
    });
  }
  if (!/ closed$|ECONNRESET|EPIPE|before secure TLS connection/.test(error.message)) return undefined;
  // MongoDB sends no alert for these mistakes, so they look like a proxy whose server is down.
  const message = `MongoDB at ${address} closed the connection (${error.message}). If the server is up, check that its port uses TLS, and that tlsCertificateKeyFile names a client certificate that it accepts.`;
  return new LockBackendError(message, { cause: error, retryable: true, noEffect: true });
}
