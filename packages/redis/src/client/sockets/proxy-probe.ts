import { connect } from "node:net";
import { connect as connectSecurely, type ConnectionOptions } from "node:tls";
import { LockBackendError } from "@dlock/core";
import type { Address } from "@dlock/core/adapter";
import { probe } from "@dlock/core/tls";

const replyTimeoutMs = 500;

/** The commands that dlock and the drivers send on a new connection. */
const setupCommands: readonly (readonly string[])[] = [["INFO"], ["TIME"], ["CLIENT", "GETNAME"]];

/**
 * Detects a proxy such as twemproxy that closes the connection on unsupported commands. Resolves with an error that
 * lists those commands, or with `undefined`. It needs no password, because the proxy hangs up as soon as it parses the
 * command. Never rejects.
 */
export async function refusingProxyError(
  peer: Address,
  tls: ConnectionOptions | undefined,
): Promise<Error | undefined> {
  const repliesToPing = async (): Promise<boolean> => (await outcomeOf(["PING"], peer, tls)) === "reply";
  if (!(await repliesToPing())) return undefined;
  const outcomes = await Promise.all(setupCommands.map((command) => outcomeOf(command, peer, tls)));
  const refused = setupCommands.filter((_, index) => outcomes[index] === "closed").map(([name]) => name);
  // A server that is shutting down closes connections too, but then it does not reply to a second PING.
  if (refused.length === 0 || !(await repliesToPing())) return undefined;
  const message =
    `redis at ${peer.host}:${peer.port} replies to PING but closes the connection at ${refused.join(", ")}, which dlock sends when it connects. ` +
    "It is probably behind a proxy such as twemproxy: connect to the Redis server directly.";
  return new LockBackendError(message, { retryable: false, noEffect: true });
}

async function outcomeOf(
  command: readonly string[],
  peer: Address,
  tls: ConnectionOptions | undefined,
): Promise<"reply" | "closed" | "unknown"> {
  // The certificate is not checked, because the probe sends no secret.
  const socket = tls ? connectSecurely({ ...tls, ...peer, rejectUnauthorized: false }) : connect(peer);
  // twemproxy does not understand inline commands.
  socket.write(`*${command.length}\r\n${command.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`);
  const outcome = await probe(socket, "data", replyTimeoutMs);
  if (Buffer.isBuffer(outcome)) return /^[-+$*]/.test(outcome.toString("latin1", 0, 1)) ? "reply" : "unknown";
  const isReset = outcome instanceof Object && "code" in outcome && outcome.code === "ECONNRESET";
  return socket.readableEnded || isReset ? "closed" : "unknown";
}
