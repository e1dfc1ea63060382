import { isNativeError } from "node:util/types";
import type { ConnectionEvents, OpenConnection, SingleConnection } from "../driver/single-connection.js";
import { isPasswordUnneeded, isReadOnly } from "../errors/error-reply.js";
import type { ScriptCall } from "../driver/script.js";
import type { SocketWatch } from "../sockets/guarded-socket.js";
import { silenceError, SilenceTimer, silenceTimeout } from "../sockets/silence-timer.js";
import { connectClient, endClient } from "./connect-client.js";
import { guardAnswers } from "./guard-answers.js";
import { type ClientOptions, type NodeRedisClient, safeOptions } from "./node-redis-client.js";
import { withTcpSocket } from "./tcp-socket.js";

/**
 * Returns a function that opens connections. It calls `options` each time, because credentials and certificates rotate.
 */
export function nodeRedisOpener(
  newClient: (options: object) => NodeRedisClient,
  options: () => ClientOptions | Promise<ClientOptions>,
  watch: Pick<SocketWatch, "hungUp">,
): OpenConnection {
  return async (events) => new NodeRedisConnection(newClient(safeOptions(await options())), events, watch);
}

class NodeRedisConnection implements SingleConnection {
  #client: NodeRedisClient;
  readonly #events: ConnectionEvents;
  readonly #watch: Pick<SocketWatch, "hungUp">;
  #ended = false;
  #isSilent = false;
  readonly #silence = new SilenceTimer(silenceTimeout, () => {
    this.#isSilent = true;
    this.#events.ended();
    // During `connect`, the event above does not close the client, and the caller would keep waiting for the reply.
    this.end();
  });

  constructor(client: NodeRedisClient, events: ConnectionEvents, watch: Pick<SocketWatch, "hungUp">) {
    this.#client = client;
    this.#events = events;
    this.#watch = watch;
  }

  get isReady(): boolean {
    return this.#client.isReady && !this.#ended;
  }

  async connect(): Promise<void> {
    try {
      await this.#connect();
    } catch (error) {
      const reason = replyNamed(error, false);
      if (!isPasswordUnneeded(reason) || this.#ended) throw reason;
      // Retry without the password, as ioredis does. The URL may be shared with an environment whose server has one.
      void endClient(this.#client);
      const socket = withTcpSocket(this.#client.options?.socket ?? {});
      this.#client = this.#client.duplicate({ socket, password: undefined, credentialsProvider: undefined });
      await this.#connect();
    }
  }

  end(): void {
    this.#ended = true;
    void endClient(this.#client);
  }

  send(command: string, args: readonly (string | number)[]): Promise<unknown> {
    return this.#answered(this.#client.sendCommand([command, ...args.map(String)]));
  }

  run({ script, keys, argv }: ScriptCall, inFull: boolean): Promise<unknown> {
    const start = inFull ? ["EVAL", script.lua] : ["EVALSHA", script.sha];
    return this.#answered(this.#client.sendCommand([...start, String(keys.length), ...keys, ...argv.map(String)]));
  }

  subscribe(channel: string, sharded: boolean): Promise<unknown> {
    const listener = (message: string) => this.#events.message(message, channel);
    return this.#answered(this.#client[sharded ? "sSubscribe" : "subscribe"](channel, listener));
  }

  unsubscribe(channel: string, sharded: boolean): Promise<unknown> {
    return this.#answered(this.#client[sharded ? "sUnsubscribe" : "unsubscribe"](channel));
  }

  async #connect(): Promise<void> {
    const client = this.#client;
    const isPresent = () => client === this.#client && !this.#ended;
    const endIfCurrent = (): void => {
      if (isPresent()) this.#events.ended();
    };
    client.on("error", (error) => {
      const reason = replyNamed(error, false);
      // `connect` retries if the password was unnecessary, so that error is not reported.
      if (!isPresent() || isPasswordUnneeded(reason)) return;
      this.#events.failed(reason);
      // Close the connection even if the driver would carry on. After an unparsable reply, node-redis 5 matches every
      // later reply to the wrong command. Defer it, so that the driver first rejects its commands with this error.
      queueMicrotask(endIfCurrent);
    });
    // Pending calls keep the process alive, but idle connections must not. Unref again after connecting, because Node
    // gives the socket a new handle if the host's first address fails.
    client.unref();
    client.on("connect", () => client.unref());
    const first = guardAnswers(client, endIfCurrent);
    try {
      await connectClient(client, (...about) => this.#watch.hungUp(...about));
    } catch (error) {
      throw first.refusal ?? error;
    }
    const { connectionName } = client.options ?? {};
    // The name is optional, so ignore the error of a user who may not set it.
    if (connectionName !== undefined && isPresent()) {
      client.sendCommand(["CLIENT", "SETNAME", connectionName]).catch(() => {});
    }
  }

  async #answered<Reply>(answer: Promise<Reply>): Promise<Reply> {
    this.#silence.asked();
    try {
      return await answer;
    } catch (error) {
      if (this.#isSilent) throw silenceError();
      // If the connection is still open, the error can only have come from the server.
      const reason = replyNamed(error, this.isReady);
      // This closes the connection, so that the next call finds the new primary.
      if (isReadOnly(reason)) this.#events.demoted();
      throw reason;
    } finally {
      this.#silence.answered();
    }
  }
}

/** Sets `name` to "ReplyError" on an error reply, as ioredis does, so that `isErrorReply` recognizes it. */
function replyNamed(error: unknown, certainly: boolean): unknown {
  if (!isNativeError(error)) return error;
  // An error reply starts with an uppercase code. Socket errors have a `code` property, and the driver's own errors are
  // ordinary sentences.
  const isReply = certainly || (/^[A-Z]{3,} /.test(error.message) && !("code" in error));
  return isReply ? Object.assign(error, { name: "ReplyError" }) : error;
}
