import { delay, monotonicNow } from "@dlock/core/adapter";
import type { ServerName } from "./driver/server-name.js";
import { errorCodeOf, isErrorReply, isTransient, isUnknownScript } from "./errors/error-reply.js";
import { notConnectedError } from "./errors/lock-error.js";
import type { LockKeys } from "./keys/lock-keys.js";
import type { Script, ScriptCall, ScriptSource } from "./driver/script.js";
import type { CommandConnections } from "./command-connections.js";

/** ms for which a node of a cluster is looked for whose connection broke. */
const searchTimeout = 1_000;
const searchPause = 10;

/** The replicas that have to acknowledge a write. */
export interface Replication {
  readonly replicas: number;
  /** ms that they have for that. */
  readonly replicaTimeout: number;
}

/** The reply of a script that wrote to a primary. */
export interface ReplicatedReply<Reply> {
  readonly reply: Reply;
  /** False if too few replicas have the write. */
  readonly acknowledged: boolean;
  /** What the server said if it does not let this user ask the replicas. */
  readonly refusal?: unknown;
}

interface Request {
  readonly call: ScriptCall;
  resolve(reply: ReplicatedReply<unknown>): void;
  reject(error: unknown): void;
}

/**
 * Runs scripts and waits until replicas have acknowledged their writes. WAIT counts the writes of its own connection only, and blocks it:
 * calls that come meanwhile are sent together afterwards, with one WAIT for all.
 */
export class ReplicatedCommands {
  readonly #connections: CommandConnections;
  readonly #replication: Replication;
  /** The requests that wait, for each server that is being served. */
  readonly #pending = new Map<ServerName, Request[]>();

  /** `connections` may be used for nothing else. */
  constructor(connections: CommandConnections, replication: Replication) {
    this.#connections = connections;
    this.#replication = replication;
  }

  /** Resolves with the decoded reply. Connects before, until `deadline` (monotonic ms). Rejects with the driver's error. */
  async run<Args, Reply>(
    script: Script<Args, Reply>,
    keys: LockKeys,
    args: Args,
    deadline: number,
  ): Promise<ReplicatedReply<Reply>> {
    await this.#connections.ready(deadline);
    await this.#foundPrimary(keys.slot, deadline);
    const server = this.#connections.serverOf(keys.slot);
    const { reply, ...replication } = await new Promise<ReplicatedReply<unknown>>((resolve, reject) => {
      const request = { call: script.call(keys, args), resolve, reject };
      const pending = this.#pending.get(server);
      if (pending === undefined) void this.#serve(server, [request]);
      else pending.push(request);
    });
    return { reply: script.decode(reply, args), ...replication };
  }

  close(): void {
    this.#connections.close();
  }

  /** Resolves when the primary of the slot is connected, and after a while in any case: a driver has to find the node again whose connection broke. */
  async #foundPrimary(slot: number, deadline: number): Promise<void> {
    const connections = this.#connections;
    const end = Math.min(deadline, monotonicNow() + searchTimeout);
    const isFound = () => !connections.isSharded || connections.primaryAt(connections.serverOf(slot))?.connected;
    while (!isFound() && monotonicNow() < end) {
      connections.refreshSometimes();
      await delay(searchPause, { background: true });
    }
  }

  async #serve(server: ServerName, pending: Request[]): Promise<void> {
    this.#pending.set(server, pending);
    // Requests of the same step go together.
    await Promise.resolve();
    while (pending.length > 0) await this.#send(pending.splice(0), server);
    this.#pending.delete(server);
  }

  async #send(batch: readonly Request[], server: ServerName, inFull = false): Promise<void> {
    const { replicas, replicaTimeout } = this.#replication;
    let results: readonly PromiseSettledResult<unknown>[];
    let count: unknown;
    try {
      this.#connections.checkUsable();
      const primary = this.#connections.primaryAt(server);
      if (primary === undefined) throw notConnectedError();
      const sent = new Set<ScriptSource>();
      const replies = batch.map(({ call }) => {
        const isFirst = !sent.has(call.script);
        sent.add(call.script);
        // The first call teaches the server the script, and the others go behind it.
        return primary.run(call, inFull && isFirst);
      });
      const waited = primary.send("wait", replicas, replicaTimeout).catch((error: unknown) => error);
      results = await Promise.allSettled(replies);
      count = await waited;
    } catch (error) {
      // The cluster may have another node in its place by now.
      for (const request of batch) request.reject(this.#connections.explain(error));
      return;
    }
    const acknowledged = Number(count) >= replicas;
    const refusal = isErrorReply(count) && !isTransient(count) ? count : undefined;
    const unknown: Request[] = [];
    for (const [place, request] of batch.entries()) {
      const result = results[place];
      if (result?.status === "fulfilled") request.resolve({ reply: result.value, acknowledged, refusal });
      else if (isUnknownScript(result?.reason)) unknown.push(request);
      else request.reject(this.#connections.explain(result?.reason));
    }
    if (results.some((result) => result.status === "rejected" && errorCodeOf(result.reason) === "MOVED")) {
      this.#connections.refresh();
    }
    // Sent again, a script runs after this WAIT, which says nothing about it: so it gets another WAIT.
    if (unknown.length > 0) await this.#send(unknown, server, true);
  }
}
