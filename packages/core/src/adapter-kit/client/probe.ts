import { connect, type Socket } from "node:net";
// The global timers have no `unref` under jsdom.
import { clearTimeout, setTimeout } from "node:timers";
import { connect as connectSecurely, type ConnectionOptions } from "node:tls";
import { isError } from "../../errors/thrown-values.js";
import type { Address } from "./address.js";

/**
 * Waits for the first event on a socket, and then destroys the socket. Resolves with the received bytes for `data`,
 * with true for `secureConnect`, or with the socket's error. Resolves with `undefined` if the server closes the
 * connection or nothing happens for `timeout` ms. Never rejects. @internal
 */
export function probe(
  socket: Socket,
  event: "data" | "secureConnect",
  timeout: number,
): Promise<Buffer | true | Error | undefined> {
  return new Promise((resolve) => {
    const settle = (outcome: Buffer | true | Error | undefined): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(outcome);
    };
    const timer = setTimeout(() => settle(undefined), timeout).unref();
    // The error listener stays attached, because a later error without a listener would crash the process.
    socket.on("error", settle).once("close", () => settle(undefined));
    socket.once(event, (data?: Buffer) => settle(data ?? true));
  });
}

/**
 * Opens a plaintext connection, sends `request`, and resolves with the first bytes of the response, or with
 * `undefined` if none arrive within `timeout` ms. An empty `request` sends nothing, for servers that speak first. With
 * `background`, the connection does not keep the process alive. Never rejects. @internal
 */
export async function askInClear(
  { host, port }: Address,
  request: string,
  { timeout, background = false }: { readonly timeout: number; readonly background?: boolean },
): Promise<Buffer | undefined> {
  const socket = connect({ host, port });
  if (background) socket.unref();
  if (request !== "") socket.write(request);
  const response = await probe(socket, "data", timeout);
  return Buffer.isBuffer(response) ? response : undefined;
}

/**
 * Resolves with true if the server responds to a TLS handshake within `timeout` ms. The certificate is not verified,
 * which is safe because no secret is sent.
 */
export async function speaksTls(
  { host, port }: Address,
  timeout: number,
  tls: ConnectionOptions = {},
): Promise<boolean> {
  const outcome = await probe(
    connectSecurely({ ...tls, host, port, rejectUnauthorized: false }),
    "secureConnect",
    timeout,
  );
  // A TLS alert also proves that the server speaks TLS. It may just require a client certificate.
  return outcome === true || (isError(outcome) && "code" in outcome && /^ERR_SSL_.*ALERT_/.test(String(outcome.code)));
}

/**
 * Returns up to 40 printable ASCII characters from the start of a response. Returns `undefined` for a binary response,
 * such as one that starts with a length prefix. @internal
 */
export function leadingText(response: Buffer | undefined): string | undefined {
  return /^[ -~]{4,40}/.exec(response?.toString("latin1") ?? "")?.[0];
}
