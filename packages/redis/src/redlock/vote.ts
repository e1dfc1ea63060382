import { isCallbackNodeRedis, isPromiseNodeRedis, refuseUnsupported, runOnNodeRedis, withScript } from "./clients.js";
import { ResourceLockedError } from "./errors.js";
import type { Script } from "./scripts.js";
import type { Client, ClientExecutionResult } from "./stats.js";

/** The calls that redlock 5 makes. Stubs in the tests of applications expect exactly these arguments. */
interface PromiseClient {
  evalsha(hash: string, keyCount: number, keysAndArgs: readonly (string | number)[]): Promise<unknown>;
  eval(script: string, keyCount: number, keysAndArgs: readonly (string | number)[]): Promise<unknown>;
}

/** Throws unless we can run scripts on this client. */
export function checkClient(client: unknown): Client {
  refuseUnsupported(client);
  if (isCallbackNodeRedis(client)) {
    throw new Error('This client of node-redis takes callbacks. Import Redlock from "@dlock/redis/redlock4".');
  }
  const hasEvalsha = typeof (client as Partial<PromiseClient> | undefined)?.evalsha === "function";
  if (hasEvalsha || isPromiseNodeRedis(client)) return client as Client;
  throw new Error("Redlock needs clients of ioredis or node-redis, or stubs with evalsha and eval.");
}

/** Runs the script on one server and returns its vote. Never rejects. */
export async function voteOf(
  client: Client,
  script: Script,
  keys: readonly string[],
  args: readonly (string | number)[],
): Promise<ClientExecutionResult> {
  try {
    const value = countIn(await runScript(client, script, keys, args));
    if (value === keys.length) return { client, vote: "for", value };
    const message = `The operation was applied to: ${value} of the ${keys.length} requested resources.`;
    return { client, vote: "against", error: new ResourceLockedError(message) };
  } catch (error) {
    return { client, vote: "against", error: error instanceof Error ? error : new Error(String(error)) };
  }
}

/** Runs the script in a single command, even if the server has not cached it. */
export async function runFromSource(
  client: unknown,
  script: Script,
  keys: readonly string[],
  args: readonly string[],
): Promise<unknown> {
  if (isPromiseNodeRedis(client)) return client.eval(script.value, { keys: keys.map(String), arguments: args });
  return (client as PromiseClient).eval(script.value, keys.length, [...keys, ...args]);
}

/** ioredis with `stringNumbers` returns numbers as strings. */
function countIn(reply: unknown): number {
  if (typeof reply === "number" || (typeof reply === "string" && /^\d+$/.test(reply))) return Number(reply);
  throw new Error(`Unexpected result of type ${typeof reply} returned from redis.`);
}

function runScript(
  client: unknown,
  script: Script,
  keys: readonly string[],
  args: readonly (string | number)[],
): Promise<unknown> {
  if (isPromiseNodeRedis(client)) return runOnNodeRedis(client, script, keys, args);
  const server = client as PromiseClient;
  return withScript(
    () => server.evalsha(script.hash, keys.length, [...keys, ...args]),
    () => server.eval(script.value, keys.length, [...keys, ...args]),
  );
}
