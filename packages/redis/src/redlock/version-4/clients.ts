import { isPromiseNodeRedis, refuseUnsupported, runOnNodeRedis, withScript } from "../clients.js";
import type { Script } from "../scripts.js";

/** One argument of `EVAL`: the script, the number of keys, a key or a value. */
export type EvalArg = string | number;

/**
 * An ioredis or node-redis client, or a stub. It also needs `evalsha`, which `@types/redlock` does not declare either.
 */
export interface CompatibleRedisClient {
  /** Runs a script from its source. It is called when `evalsha` reports that the server does not have the script. */
  // oxlint-disable-next-line typescript/no-explicit-any -- A stub may declare any type for its reply.
  eval(args: EvalArg[], callback?: (error: Error | null, reply: any) => void): any;
}

type Reply = (error: unknown, reply: unknown) => void;

/** The calls that redlock 4 makes. Stubs in the tests of applications expect exactly these arguments. */
interface CallbackClient {
  evalsha(hash: string, args: unknown[], callback: Reply): unknown;
  eval(args: unknown[], callback: Reply): unknown;
}

/** Throws unless scripts can be run on all of these clients. */
export function checkClients(clients: readonly unknown[]): void {
  if (Array.isArray(clients)) clients.forEach(refuseUnsupported);
  if (Array.isArray(clients) && clients.every((client) => hasCallbacks(client) || isPromiseNodeRedis(client))) return;
  throw new TypeError("Redlock needs an array of clients of ioredis or node-redis, or of stubs with evalsha and eval.");
}

/** Resolves with the reply of the script. */
export function runScript(
  client: unknown,
  script: Script,
  keys: readonly string[],
  args: readonly unknown[],
): Promise<unknown> {
  if (isPromiseNodeRedis(client)) return runOnNodeRedis(client, script, keys, args);
  const server = client as CallbackClient;
  const all = [keys.length, ...keys, ...args];
  return withScript(
    () => replyOf((callback) => server.evalsha(script.hash, all, callback)),
    () => replyOf((callback) => server.eval([script.value, ...all], callback)),
  );
}

function hasCallbacks(client: unknown): boolean {
  return typeof (client as Partial<CallbackClient> | undefined)?.evalsha === "function";
}

function replyOf(send: (callback: Reply) => unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    send((error, reply) => (error ? reject(error) : resolve(reply)));
  });
}
