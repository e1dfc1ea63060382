import type { ServerName } from "./driver/server-name.js";
import { errorCodeOf, isErrorReply, isTransient, isUnknownScript } from "./errors/error-reply.js";
import type { LockKeys } from "./keys/lock-keys.js";
import type { Script, ScriptCall, ScriptSource } from "./driver/script.js";
import type { CommandConnections } from "./command-connections.js";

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
  readonly #pending = new Map<ServerName, Request[]>();
  readonly #busy = new Set<ServerName>();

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
    await this.#connections.foundPrimary(keys.slot, deadline);
    const server = this.#connections.serverOf(keys.slot);
    const { reply, ...replication } = await new Promise<ReplicatedReply<unknown>>((resolve, reject) => {
      const requests = this.#pending.get(server) ?? [];
      requests.push({ call: script.call(keys, args), resolve, reject });
      this.#pending.set(server, requests);
      if (!this.#busy.has(server)) void this.#serve(server);
    });
    return { reply: script.decode(reply, args), ...replication };
  }

  close(): void {
    this.#connections.close();
  }

  async #serve(server: ServerName): Promise<void> {
    this.#busy.add(server);
    // Requests of the same step go together.
    await Promise.resolve();
    for (let batch = this.#take(server); batch.length > 0; batch = this.#take(server)) await this.#send(batch, server);
    this.#busy.delete(server);
  }

  #take(server: ServerName): Request[] {
    const batch = this.#pending.get(server) ?? [];
    this.#pending.delete(server);
    return batch;
  }

  async #send(batch: readonly Request[], server: ServerName, inFull = false): Promise<void> {
    const { replicas, replicaTimeout } = this.#replication;
    let results: readonly PromiseSettledResult<unknown>[];
    let count: unknown;
    try {
      const primary = this.#connections.primary(server);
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
    if (results.some((result) => result.status === "rejected" && errorCodeOf(result.reason) === "MOVED"))
      this.#connections.refresh();
    // Sent again, a script runs after this WAIT, which says nothing about it: so it gets another WAIT.
    if (unknown.length > 0) await this.#send(unknown, server, true);
  }
}
