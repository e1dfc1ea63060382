// oxlint-disable typescript/no-explicit-any -- The programs run on classes with different types, and pass what those types forbid.
import { startRedis } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { Redis } from "ioredis";
import { afterAll, onTestFinished } from "vitest";

export type Untyped = any;

/** What a program gets. Each client has its own database, which stands for an independent server. */
export interface Scene {
  readonly Redlock: Untyped;
  /** All exports of the module. */
  readonly library: Untyped;
  readonly clients: Redis[];
  readonly port: number;
  readonly key: string;
  /** Records a value, or the outcome of a promise, with what the servers store after it. Resolves with the value or the error. */
  readonly see: (value: unknown) => Promise<Untyped>;
  /** Returns a new instance on `clients` with short delays, whose events are recorded. */
  readonly create: (settings?: object, clients?: unknown[]) => Untyped;
}

export type Program = (scene: Scene) => Promise<unknown>;

/** One call of `see`. */
export interface Step {
  readonly value?: unknown;
  readonly error?: Untyped;
  /** The events since the step before. */
  readonly events: readonly string[];
  /** For each server, its keys with their values and their ttl, rounded up to minutes. */
  readonly stored: readonly (readonly string[])[];
}

/** Starts a server. Returns a function that runs a program on a library, and resolves with its steps, without random parts. */
export async function programRunner(): Promise<
  (library: Untyped, program: Program, servers?: number) => Promise<Step[]>
> {
  const redis = await startRedis({ appendonly: "no" });
  afterAll(() => redis.stop());
  return async (library, program, servers = 1) => {
    const clients = Array.from({ length: servers }, (_, db) => new Redis({ port: redis.port, db }));
    const observers = clients.map((client) => client.duplicate());
    onTestFinished(() => [...clients, ...observers].forEach((client) => client.disconnect()));
    await redis.client.script("FLUSH");
    const [key, Redlock] = [name(), library.default];
    const steps: Step[] = [];
    const events: string[] = [];
    const create: Scene["create"] = (settings = {}, given = clients) => {
      const redlock = new Redlock(given, { retryCount: 2, retryDelay: 5, retryJitter: 0, ...settings });
      for (const event of ["error", "clientError"]) {
        redlock.on(event, (error: Error) =>
          events.push(`${event}: ${error.name} ${error.message.split(" script: ")[0]}`),
        );
      }
      // After NOSCRIPT, the script of a slow minority would arrive behind the next command of the program. One server covers that path.
      for (const client of servers > 1 ? clients : []) {
        for (const { value } of Object.values<Untyped>(redlock.scripts)) client.script("LOAD", value).catch(() => {});
      }
      return redlock;
    };
    const see: Scene["see"] = async (pending) => {
      const [result] = await Promise.allSettled([pending]);
      const isValue = result.status === "fulfilled";
      const outcome: unknown = isValue ? result.value : result.reason;
      const description = await describe(outcome);
      // A call may settle before a minority has replied, and a reply of NOSCRIPT takes one more round trip.
      for (let trips = 0; trips < 3; trips++) await Promise.allSettled(clients.map((client) => client.ping()));
      const stored = await Promise.all(observers.map((observer) => storedIn(observer, key)));
      steps.push({ [isValue ? "value" : "error"]: description, events: events.splice(0).toSorted(), stored });
      return outcome;
    };
    await program({ Redlock, library, clients, port: redis.port, key, see, create });
    const values = new Map<string, string>();
    const numbered = (value: string): string => {
      if (!values.has(value)) values.set(value, `value ${values.size + 1}`);
      return values.get(value) ?? "";
    };
    return JSON.parse(
      JSON.stringify(steps)
        .replaceAll(key, "key")
        .replaceAll(/\b[\da-f]{32}\b/g, numbered),
    );
  };
}

async function storedIn(observer: Redis, key: string): Promise<string[]> {
  const names = (await observer.keys(`${key}*`)).toSorted();
  const entryOf = async (each: string): Promise<string> => {
    const value = await observer.get(each).catch(() => "(no string)");
    return `${each} = ${value}, ${Math.ceil((await observer.pttl(each)) / 60_000)} min`;
  };
  return Promise.all(names.map(entryOf));
}

/** Returns all that a program can read of a result, as plain data. */
async function describe(pending: unknown): Promise<unknown> {
  const value: Untyped = await pending;
  if (value === undefined) return "undefined";
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return Promise.all(value.map(describe));
  if (value instanceof Redis) return `client ${value.options.db}`;
  if (value instanceof Set || value instanceof Map) {
    return (await Promise.all([...value].map(describe))).map((each) => JSON.stringify(each)).toSorted();
  }
  const { redlock: _, expiration, ...members } = value;
  if (value instanceof Error) {
    Object.assign(members, { name: value.name, message: value.message.split(" script: ")[0] });
  }
  // Only the start of the message of a server is comparable: its end and `command` name the script.
  delete members.command;
  if (expiration !== undefined) members.minutesLeft = Math.max(0, Math.ceil((expiration - Date.now()) / 60_000));
  const entries = Object.entries(members).map(async ([member, each]) => [member, await describe(each)]);
  return { class: value.constructor.name, ...Object.fromEntries(await Promise.all(entries)) };
}
