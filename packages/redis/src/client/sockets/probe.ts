import { connect as connectSecurely, type ConnectionOptions } from "node:tls";
import type { Address } from "@dlock/core/adapter";
import { askInClear, probe, speaksTls } from "@dlock/core/tls";
import { tlsLockError, tlsPortError } from "../errors/tls-error.js";
import { FirstWords } from "./first-words.js";
import { refusingProxyError } from "./proxy-probe.js";

/** ms that a server has for its answer. */
const timeout = 500;
/** ms that a handshake may take before the server is asked if it speaks TLS at all. */
const slowHandshake = 500;
/** ms in which a server that has agreed on TLS says that it wants a certificate. */
const certificateDemand = 250;

/**
 * Finds out why a server ends connections: the client does not speak TLS, has no certificate, nobody is let in, or a proxy refuses a command. `tls`: the options of the
 * connection that was ended. Resolves with the error, or with `undefined` if there is another reason. Never rejects.
 */
export async function hangUpReason(peer: Address, tls: ConnectionOptions | undefined): Promise<unknown> {
  return (
    (await (tls === undefined ? plainFailure(peer) : handshakeFailure(peer, tls))) ?? refusingProxyError(peer, tls)
  );
}

async function plainFailure(peer: Address): Promise<unknown> {
  const secure = speaksTls(peer, timeout);
  // Redis without TLS says nothing to a handshake, and answers a PING at once.
  const plain = speaksClearText(peer).then((clear) => !clear && secure);
  const refusal = refusalAt(peer);
  return (await Promise.race([secure, plain])) ? tlsPortError() : refusal;
}

/**
 * Calls `found` if a server does not speak TLS. Such a server takes the handshake for the start of a long command, and waits for the rest.
 * Returns a function that has to be called when the handshake is over.
 */
export function detectClearText(peer: Address, found: () => void): () => void {
  let done = false;
  const look = async (): Promise<void> => {
    if ((await speaksClearText(peer)) && !done) found();
  };
  const timer = setTimeout(() => void look(), slowHandshake).unref();
  return () => {
    done = true;
    clearTimeout(timer);
  };
}

async function speaksClearText(peer: Address): Promise<boolean> {
  return /^[+-]/.test(String(await askInClear(peer, "PING\r\n", { timeout })));
}

/** Resolves with the error reply of a server that lets nobody in. Sends nothing: who does may lose what the server said before. */
async function refusalAt(peer: Address): Promise<Error | undefined> {
  const said = await askInClear(peer, "", { timeout });
  const first = new FirstWords();
  if (said !== undefined) first.heard(said);
  return first.refusal;
}

/**
 * Tries the handshake alone. With TLS 1.3 a server refuses a client without a certificate only after the handshake, and a client that sends a
 * command at once may hear no more than that the connection was reset. The certificate of the server is not checked: it gets no secret.
 */
async function handshakeFailure(peer: Address, tls: ConnectionOptions): Promise<unknown> {
  const socket = connectSecurely({ ...tls, ...peer, rejectUnauthorized: false });
  socket.once("secureConnect", () => setTimeout(() => socket.destroy(), certificateDemand).unref());
  const outcome = await probe(socket, "data", timeout);
  return tlsLockError(outcome) === undefined ? undefined : outcome;
}
