import { connect as connectSecurely, type ConnectionOptions } from "node:tls";
import type { Address } from "@dlock/core/adapter";
import { askInClear, probe, speaksTls } from "@dlock/core/tls";
import { tlsLockError, tlsPortError } from "../errors/tls-error.js";
import { FirstReply } from "./first-reply.js";
import { refusingProxyError } from "./proxy-probe.js";

const probeTimeoutMs = 500;
/** If a handshake takes longer than this, we check whether the server speaks TLS at all. */
const slowHandshakeMs = 500;
/** How long after the handshake we wait for the server to demand a client certificate. */
const certificateRequestWaitMs = 250;

/**
 * Investigates why a server closes connections: it requires TLS, requires a client certificate, refuses all clients, or
 * is a proxy that rejects a command. `tls` has the options of the closed connection. Resolves with the error, or with
 * `undefined` if none of these applies. Never rejects.
 */
export async function diagnoseHangUp(peer: Address, tls: ConnectionOptions | undefined): Promise<unknown> {
  return (
    (await (tls === undefined ? diagnosePlaintext(peer) : diagnoseHandshake(peer, tls))) ??
    refusingProxyError(peer, tls)
  );
}

async function diagnosePlaintext(peer: Address): Promise<unknown> {
  const secure = speaksTls(peer, probeTimeoutMs);
  // A plaintext Redis ignores a TLS handshake but replies to PING immediately, so this check avoids waiting for the
  // timeout.
  const plain = speaksPlaintext(peer).then((isPlaintext) => !isPlaintext && secure);
  const refusal = readRefusal(peer);
  return (await Promise.race([secure, plain])) ? tlsPortError() : refusal;
}

/**
 * Calls `onPlaintext` if a slow handshake turns out to be with a plaintext server. Such a server mistakes the handshake
 * for the start of a long command and waits for the rest. Call the returned function when the handshake finishes.
 */
export function detectPlaintext(peer: Address, onPlaintext: () => void): () => void {
  let isDone = false;
  const check = async (): Promise<void> => {
    if ((await speaksPlaintext(peer)) && !isDone) onPlaintext();
  };
  const timer = setTimeout(() => {
    void check();
  }, slowHandshakeMs).unref();
  return () => {
    isDone = true;
    clearTimeout(timer);
  };
}

async function speaksPlaintext(peer: Address): Promise<boolean> {
  return /^[+-]/.test(String(await askInClear(peer, "PING\r\n", { timeout: probeTimeoutMs })));
}

/**
 * Resolves with the error reply of a server that refuses all clients. It sends nothing, because writing to a closed
 * connection can discard that reply.
 */
async function readRefusal(peer: Address): Promise<Error | undefined> {
  const reply = await askInClear(peer, "", { timeout: probeTimeoutMs });
  const firstReply = new FirstReply();
  if (reply !== undefined) firstReply.record(reply);
  return firstReply.refusal;
}

/**
 * Performs only the handshake. With TLS 1.3, a server rejects a missing client certificate after the handshake, and a
 * client that immediately sends a command may only see a connection reset. The server's certificate is not verified,
 * because the probe sends no secret.
 */
async function diagnoseHandshake(peer: Address, tls: ConnectionOptions): Promise<unknown> {
  const socket = connectSecurely({ ...tls, ...peer, rejectUnauthorized: false });
  socket.once("secureConnect", () => setTimeout(() => socket.destroy(), certificateRequestWaitMs).unref());
  const outcome = await probe(socket, "data", probeTimeoutMs);
  return tlsLockError(outcome) === undefined ? undefined : outcome;
}
