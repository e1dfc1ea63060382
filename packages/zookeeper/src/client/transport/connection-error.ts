import { formatAddress } from "@dlock/core/adapter";
import { leadingText, tlsFailure } from "@dlock/core/tls";
import type { Server } from "./server.js";

/** The server accepted the connection and closed it without a greeting: it serves nobody at present, or speaks another protocol. */
export class ClosedBeforeGreeting extends Error {
  readonly server: Server;

  constructor(server: Server, options?: ErrorOptions) {
    super(`${formatAddress(server)} hung up before it greeted`, options);
    this.server = server;
  }
}

/**
 * The server closed the connection during the TLS handshake, without an alert. A port without TLS does this, and so does a
 * server that is still starting, or a proxy with no server behind it.
 */
export class ClosedInHandshake extends Error {
  readonly server: Server;

  constructor(server: Server, options?: ErrorOptions) {
    const title = formatAddress(server);
    super(`${title} broke off the TLS handshake: it is not ready yet, or that port does not speak TLS`, options);
    this.server = server;
  }
}

type Mismatch = readonly [actual: string, expected: string];

/** The two sides cannot connect as they are configured. A retry does not help until one side is changed. */
export class SetupMismatch extends Error {
  /** The option that has to change, here or at the server. */
  readonly field: string = "tls";
  /** The configuration that was found. */
  readonly actual: string;
  /** The configuration that would work. */
  readonly expected: string;
  /** The server's address, and how the handshake ended. */
  readonly detail: string;

  constructor([actual, expected]: Mismatch, detail: string, options?: ErrorOptions) {
    super(`${detail}; expected ${expected}`, options);
    this.actual = actual;
    this.expected = expected;
    this.detail = detail;
  }
}

/** Another service than ZooKeeper listens on that port. */
export class NotZooKeeper extends SetupMismatch {
  override readonly field = "server";
}

const otherTls = { kind: "other", seen: "the TLS of one side", wanted: "options of node:tls that suit the server" };

const portWithoutTls: Mismatch = [
  "a port without TLS",
  "the port on which the server speaks TLS (secureClientPort), or a URL without tls",
];
const portWithTls: Mismatch = ["a connection without TLS", "tls=true in the URL, or tls: {…} beside it"];

/**
 * Explains an error that came before the end of the handshake. Returns `undefined` if the error is not about TLS: such errors,
 * for example a server that is not there, may pass.
 */
export function handshakeError(error: Error, server: Server): SetupMismatch | ClosedInHandshake | undefined {
  const { code = "" } = error as { readonly code?: string };
  if (code === "ECONNRESET") return new ClosedInHandshake(server, { cause: error });
  const fault = tlsFailure(error);
  if (fault === undefined && !/^ERR_(?:SSL|TLS|OSSL)_/.test(code)) return undefined;
  const { kind, seen, wanted, said } = fault ?? { ...otherTls, said: error.message };
  const mismatch: Mismatch = kind === "plain" ? portWithoutTls : [seen, wanted];
  return new SetupMismatch(mismatch, `no TLS with ${formatAddress(server)}: ${said.replace(/: $/, "")}`, {
    cause: error,
  });
}

/** Returns the reason why a server closed a connection before it has greeted. `isAsked`: it was asked for a session. */
export function explainHangUp(
  server: Server,
  error: Error | undefined,
  { isAsked, usesTls }: { readonly isAsked: boolean; readonly usesTls: boolean },
): Error {
  // Also after the session was asked for: an alert about our certificate comes later than the handshake.
  const fault = (usesTls && error && handshakeError(error, server)) || error;
  if (fault instanceof SetupMismatch || !(isAsked || isBrokenSocket(fault))) {
    return fault ?? new Error(`${formatAddress(server)} hung up`);
  }
  return new ClosedBeforeGreeting(server, { cause: fault });
}

/** True if the server closed the socket before we could send. A fast server does so before the connection is known to stand. */
function isBrokenSocket(error: Error | undefined): boolean {
  return ["EPIPE", "ECONNRESET"].includes(String((error as { readonly code?: unknown } | undefined)?.code));
}

/**
 * Returns an error if the first bytes of an answer are text. ZooKeeper begins with the length of its message, and no greeting
 * is as long as the number that text makes.
 */
export function findOtherProtocol(answer: Buffer, server: Server): NotZooKeeper | undefined {
  const text = leadingText(answer);
  if (text === undefined) return undefined;
  const mismatch: Mismatch = ["no ZooKeeper", "the port on which ZooKeeper serves clients (clientPort)"];
  return new NotZooKeeper(mismatch, `${formatAddress(server)} answered ${JSON.stringify(text)}`);
}

/** The error for a server that answers in clear where we want TLS. */
export function serverWithoutTls(server: Server, options: ErrorOptions): SetupMismatch {
  return new SetupMismatch(portWithoutTls, `no TLS with ${formatAddress(server)}: it answers in clear`, options);
}

/** The error for a server that answers to TLS only, where we connect in clear. */
export function serverWithTlsOnly(server: Server, options: ErrorOptions): SetupMismatch {
  return new SetupMismatch(portWithTls, `${formatAddress(server)} speaks nothing but TLS`, options);
}
