import type { ConnectionOptions } from "node:tls";
import { isError } from "@dlock/core/adapter";
import { askInClear, currentTls, probe, speaksTls, tlsOptionsFor } from "@dlock/core/tls";
import {
  ClosedBeforeConnectResponse,
  ClosedInHandshake,
  handshakeError,
  serverWithoutTls,
  serverWithTlsOnly,
  SetupMismatch,
} from "./connection-error.js";
import type { Server } from "./server.js";
import { openTlsSocket } from "./tls-socket.js";

const probeTimeoutMs = 1_000;
/** The lowest printable ASCII code. The first byte of a TLS record is always lower. */
const firstPrintable = 0x20;

/**
 * Diagnoses why servers close connections without an error message. Resolves with an error only if a retry certainly
 * cannot help. The probes use separate connections and send no secrets.
 */
export async function findMismatch(
  fault: unknown,
  servers: readonly Server[],
  tls: ConnectionOptions | undefined,
): Promise<SetupMismatch | undefined> {
  const options = { cause: fault };
  if (fault instanceof ClosedBeforeConnectResponse) {
    const { server } = fault;
    // A TLS alert is lost if the server closes the socket with unread data, so repeat the handshake without sending
    // any.
    if (tls !== undefined) return findTlsMismatch(server, tls);
    const { host, port, address = host } = server;
    const isTls = await speaksTls({ host: address, port }, probeTimeoutMs, tlsOptionsFor(host, {}));
    return isTls ? serverWithTlsOnly(server, options) : undefined;
  }
  if (!(fault instanceof ClosedInHandshake)) return undefined;
  const arePlaintext = await Promise.all(servers.map(repliesInPlaintext));
  return arePlaintext.every(Boolean) ? serverWithoutTls(fault.server, options) : undefined;
}

/** Describes why a plaintext server closed the connection: it serves no clients at all, or it rejected this client. */
export async function describeServerState(server: Server): Promise<string> {
  const reply = String(await requestStatus(server));
  if (/not currently serving requests/.test(reply)) return "the server has no quorum at present";
  if (/^Mode: read-only/m.test(reply)) return "the server is partitioned from the ensemble and is in read-only mode";
  if (/^Mode: /m.test(reply)) return "the server is running but rejected this client";
  return "the server accepts no more connections from this address (maxClientCnxns), or is still starting";
}

async function repliesInPlaintext(server: Server): Promise<boolean> {
  const reply = await requestStatus(server);
  return (reply?.[0] ?? 0) >= firstPrintable;
}

/**
 * Sends the four-letter command `srvr`. A plaintext server always replies, if only to say that the command is disabled.
 */
export function requestStatus({ host, port, address = host }: Server): Promise<Buffer | undefined> {
  return askInClear({ host: address, port }, "srvr", { timeout: probeTimeoutMs });
}

async function findTlsMismatch(server: Server, tls: ConnectionOptions): Promise<SetupMismatch | undefined> {
  const outcome = await probe(openTlsSocket(server, await currentTls(tls)), "data", probeTimeoutMs);
  const fault = isError(outcome) ? handshakeError(outcome, server) : undefined;
  return fault instanceof SetupMismatch ? fault : undefined;
}
