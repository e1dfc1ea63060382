import { delay, monotonicNow } from "@dlock/core/adapter";
import { maxRedirects, sendAsking } from "./cluster/cluster-client.js";
import type { Redirect } from "./driver/driver.js";
import type { ServerName } from "./driver/server-name.js";
import { isErrorReply, isTransient, isUnknownScript } from "./errors/error-reply.js";
import { notConnectedError } from "./errors/lock-error.js";
import type { LockKeys } from "./keys/lock-keys.js";
import type { Script, ScriptCall, ScriptSource } from "./driver/script.js";
import type { CommandConnections } from "./command-connections.js";

/** How long a call waits for the connection to a cluster node to come back. */
const primaryWaitMs = 1_000;
const primaryPollMs = 10;

/** How many replicas must acknowledge a write, and how quickly. */
export interface Replication {
  readonly replicas: number;
  /** In milliseconds. */
  readonly replicaTimeout: number;
}

/** A script's reply, together with the result of the WAIT that followed it. */
export interface ReplicatedReply<Reply> {
  readonly reply: Reply;
  /** False if too few replicas acknowledged the write in time. */
  readonly acknowledged: boolean;
  /** The server's error if it refuses WAIT permanently, for example because of an ACL. */
  readonly waitError?: unknown;
}

interface Request {
  readonly call: ScriptCall;
  readonly redirect: Redirect | undefined;
  resolve(reply: ReplicatedReply<unknown>): void;
  reject(error: unknown): void;
}

/**
 * Runs scripts and waits for replicas to acknowledge their writes. WAIT only covers writes on its own connection, and
 * it blocks that connection. Calls that arrive in the meantime are therefore batched and share the next WAIT.
 */
export class ReplicatedCommands {
  readonly #connections: CommandConnections;
  readonly #replication: Replication;
  /** The queued requests of each server. A server has an entry only while `#drain` is running for it. */
  readonly #pending = new Map<ServerName, Request[]>();

  /** `connections` must be dedicated to this object. */
  constructor(connections: CommandConnections, replication: Replication) {
    this.#connections = connections;
    this.#replication = replication;
  }

  /**
   * Runs a script followed by WAIT. `deadline` limits only the wait for a connection. Rejects with the driver's error.
   */
  async run<Args, Reply>(
    script: Script<Args, Reply>,
    keys: LockKeys,
    args: Args,
    deadline: number,
  ): Promise<ReplicatedReply<Reply>> {
    await this.#connections.ready(deadline);
    await this.#waitForPrimary(keys.slot, deadline);
    const call = script.call(keys, args);
    let redirect: Redirect | undefined;
    for (let redirects = 0; ; redirects++) {
      const server = redirect?.node.address ?? this.#connections.serverOf(keys.slot);
      try {
        const { reply, ...replication } = await this.#enqueue(server, call, redirect);
        return { reply: script.decode(reply, args), ...replication };
      } catch (error) {
        if (redirects === maxRedirects) throw error;
        redirect = await this.#connections.followRedirect(error, server);
        if (redirect === undefined) throw error;
      }
    }
  }

  close(): void {
    this.#connections.close();
  }

  #enqueue(server: ServerName, call: ScriptCall, redirect: Redirect | undefined): Promise<ReplicatedReply<unknown>> {
    return new Promise((resolve, reject) => {
      const request = { call, redirect, resolve, reject };
      const pending = this.#pending.get(server);
      if (pending === undefined) void this.#drain(server, [request]);
      else pending.push(request);
    });
  }

  /**
   * Waits briefly for the slot's primary to be connected, because a cluster client needs time to rediscover a node. On
   * timeout it resolves anyway.
   */
  async #waitForPrimary(slot: number, deadline: number): Promise<void> {
    const connections = this.#connections;
    const waitUntil = Math.min(deadline, monotonicNow() + primaryWaitMs);
    const isConnected = () => !connections.isSharded || connections.primaryAt(connections.serverOf(slot))?.connected;
    while (!isConnected() && monotonicNow() < waitUntil) {
      connections.refreshThrottled();
      await delay(primaryPollMs, { background: true });
    }
  }

  async #drain(server: ServerName, pending: Request[]): Promise<void> {
    this.#pending.set(server, pending);
    // Yield once, so that requests made in the same tick join the first batch.
    await Promise.resolve();
    while (pending.length > 0) await this.#send(pending.splice(0), server);
    this.#pending.delete(server);
  }

  async #send(batch: readonly Request[], server: ServerName, withSource = false): Promise<void> {
    const { replicas, replicaTimeout } = this.#replication;
    let results: readonly PromiseSettledResult<unknown>[];
    let count: unknown;
    try {
      this.#connections.checkUsable();
      // The slot map may not list the target of a redirect yet.
      const redirected = batch.find(({ redirect }) => redirect?.node.connected);
      const primary = redirected?.redirect?.node ?? this.#connections.primaryAt(server);
      if (primary === undefined) throw notConnectedError();
      const sent = new Set<ScriptSource>();
      const replies = batch.map(({ call, redirect }) => {
        if (redirect?.isAsk) sendAsking(primary);
        const isFirst = !sent.has(call.script);
        sent.add(call.script);
        // The first call uploads the source, and the other calls are pipelined behind it.
        return primary.run(call, withSource && isFirst);
      });
      const waitReply = primary.send("wait", replicas, replicaTimeout).catch((error: unknown) => error);
      results = await Promise.allSettled(replies);
      count = await waitReply;
    } catch (error) {
      // `translateError` also reloads the slot map, in case the cluster has replaced this node.
      for (const request of batch) request.reject(this.#connections.translateError(error));
      return;
    }
    const acknowledged = Number(count) >= replicas;
    const waitError = isErrorReply(count) && !isTransient(count) ? count : undefined;
    const uncached: Request[] = [];
    for (const [index, request] of batch.entries()) {
      const result = results[index];
      if (result?.status === "fulfilled") request.resolve({ reply: result.value, acknowledged, waitError });
      else if (isUnknownScript(result?.reason)) uncached.push(request);
      else request.reject(this.#connections.translateError(result?.reason));
    }
    // A resent script runs after this batch's WAIT, so it needs a WAIT of its own.
    if (uncached.length > 0) await this.#send(uncached, server, true);
  }
}
