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

/** Returns the way to connections with these options, which are asked for anew each time: credentials and certificates change. */
export function nodeRedisOpener(
  newClient: (options: object) => NodeRedisClient,
  options: () => ClientOptions | Promise<ClientOptions>,
  watch: Pick<SocketWatch, "hungUp">,
): OpenConnection {
  return async (events) => new NodeRedisConnection(newClient(safeOptions(await options())), events, watch);
}

/** One connection to one server by node-redis. */
class NodeRedisConnection implements SingleConnection {
  #client: NodeRedisClient;
  readonly #events: ConnectionEvents;
  readonly #watch: Pick<SocketWatch, "hungUp">;
  #ended = false;
  /** True if the server did not answer. */
  #isSilent = false;
  readonly #silence = new SilenceTimer(silenceTimeout, () => {
    this.#isSilent = true;
    this.#events.ended();
    // Whoever connects still waits for the answer.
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
      // ioredis goes on too. The URL may come from a place where the server has a password.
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
    client.on("error", (error) => {
      const reason = replyNamed(error, false);
      // For a password that is not needed, there is another attempt.
      if (!isPresent() || isPasswordUnneeded(reason)) return;
      this.#events.failed(reason);
      // Later, so that the driver rejects its commands with this reason. Also if it would go on: version 5 does after an answer that it cannot read, and takes
      // each later one for that to the command before.
      queueMicrotask(() => isPresent() && this.#events.ended());
    });
    // Calls keep the process alive, connections do not. Again once it is connected: where the first address of a host failed, Node has given the
    // socket another handle.
    client.unref();
    client.on("connect", () => client.unref());
    const first = guardAnswers(client, () => isPresent() && this.#events.ended());
    try {
      await connectClient(client, (...about) => this.#watch.hungUp(...about));
    } catch (error) {
      throw first.refusal ?? error;
    }
    const { connectionName } = client.options ?? {};
    // A user needs no right to it.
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
      // While the connection lives, only the server refuses a command.
      const reason = replyNamed(error, this.isReady);
      // The next call finds the new primary.
      if (isReadOnly(reason)) this.#events.demoted();
      throw reason;
    } finally {
      this.#silence.answered();
    }
  }
}

/** Returns the error. One that is an error reply gets the name by which `isErrorReply` knows it: the driver does not name them. */
function replyNamed(error: unknown, certainly: boolean): unknown {
  if (!isNativeError(error)) return error;
  // Errors of sockets have a code, and those of the driver are sentences.
  const isReply = certainly || (/^[A-Z]{3,} /.test(error.message) && !("code" in error));
  return isReply ? Object.assign(error, { name: "ReplyError" }) : error;
}
