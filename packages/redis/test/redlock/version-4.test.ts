import { execFile } from "node:child_process";
import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { promisify } from "node:util";
import * as ours from "@dlock/redis/redlock4";
import Bluebird from "bluebird";
import { describe, expect, onTestFinished, test } from "vitest";
import { type Program, programRunner, type Untyped } from "./comparison.js";

const require = createRequire(import.meta.url);
const original = { default: require("redlock-4") };
const run = await programRunner();
const minute = 60_000;

const viaCallback = (call: (callback: (...args: unknown[]) => void) => unknown): Promise<unknown[]> =>
  new Promise((resolve) => void call((...args) => resolve(args)));

const programs: Readonly<Record<string, Program>> = {
  async "lock, acquire and their options return an object that can be extended again and again"({ create, key, see }) {
    const redlock = create();
    for (const [call, ...rest] of [["lock"], ["acquire"], ["lockWithOptions", {}], ["acquireWithOptions", {}]]) {
      const lock = await see(redlock[call as string](key, minute, ...rest));
      await see((await see(lock.extend(2 * minute))) === lock);
      await see((await see(redlock.extend(lock, 3 * minute))) === lock);
      await see(call === "lock" ? lock.unlock() : redlock.release(lock));
      await see(lock);
      await see(lock.extend(minute));
      await see(lock.unlock());
    }
  },
  async "a contended lock rejects with LockError"({ Redlock, create, key, see }) {
    const redlock = create();
    await redlock.lock([key, `${key}:b`], minute);
    const error = await see(redlock.acquire([`${key}:a`, `${key}:b`], minute));
    await see([error instanceof Redlock.LockError, error instanceof Error, JSON.stringify(error), String(error)]);
    for (const retryCount of [0, 1, 4]) await see(redlock.lockWithOptions(key, minute, { retryCount }));
    redlock.retryCount = 0;
    await see(redlock.lock(key, minute));
    await see(new Redlock.LockError());
  },
  async "a waiter counts its attempts"({ create, clients, key, see }) {
    await Promise.all(clients.map((client) => client.set(key, "other")));
    let attempts = 0;
    const redlock = create({ retryCount: -1 });
    const retryDelay = () => {
      // It is read at the start of each attempt, so the server gets this command first.
      if (++attempts === 3) for (const client of clients) void client.del(key);
      return 1;
    };
    await see(redlock.lockWithOptions(key, minute, Object.defineProperty({}, "retryDelay", { get: retryDelay })));
  },
  async "callbacks get the same results"({ create, key, see }) {
    const redlock = create();
    const [, lock] = await see(viaCallback((done) => redlock.acquire(key, minute, done)));
    await see(viaCallback((done) => redlock.lock(key, minute, done)));
    await see(viaCallback((done) => redlock.lockWithOptions(key, minute, { retryCount: 1 }, done)));
    await see(viaCallback((done) => lock.extend(2 * minute, done)));
    await see(viaCallback((done) => lock.unlock(done)));
    await see(viaCallback((done) => redlock.release(lock, done)));
    await see(viaCallback((done) => lock.extend(minute, done)));
    await see(viaCallback((done) => redlock._lock(key, null, minute, done)));
    await see(viaCallback((done) => redlock.quit(done)));
  },
  async "promises are those of Bluebird"({ Redlock, create, key, see }) {
    const redlock = create();
    const lock = await see(redlock.lock(key, minute).tap(() => "ignored"));
    await see(redlock.lock(key, minute).catch(Redlock.LockError, () => "busy"));
    await see(viaCallback((done) => lock.extend(minute).done(done)));
    const promises = [lock.unlock(), lock.extend(minute), redlock.quit()];
    await Promise.allSettled(promises);
    await see(promises.map((promise) => promise instanceof Bluebird));
  },
  async "a disposer unlocks, and reports a failure of that"({ create, clients, key, see }) {
    const redlock = create();
    await see(
      Bluebird.using(redlock.disposer(key, minute), async (lock: Untyped) => void (await see(lock.extend(minute)))),
    );
    await see(Bluebird.using(redlock.disposer(key, minute), () => Promise.reject(new Error("of the work"))));
    const errors: unknown[] = [];
    for (const onError of [undefined, (error: unknown) => errors.push(error)]) {
      await see(
        Bluebird.using(redlock.disposer(key, minute, onError), () =>
          Promise.all(clients.map((client) => client.del(key))),
        ),
      );
    }
    await see(errors);
  },
  async "a lock is rebuilt from its members"({ Redlock, create, key, see }) {
    const { value, expiration } = await create().lock(key, minute);
    const redlock = create();
    const rebuilt = await see(new Redlock.Lock(redlock, key, value, expiration));
    await see(rebuilt.extend(2 * minute));
    await see(redlock.extend({ resource: [key], value }, 3 * minute));
    await see(redlock.unlock({ resource: key, value: "of another lock" }));
    await see(redlock.unlock({ resource: key, value }));
  },
  async "a lost lock is neither extended nor released"({ create, clients, key, see }) {
    const lock = await create().lock([key, `${key}:b`], minute);
    await Promise.all(clients.map((client) => client.set(key, "other")));
    await see(lock.extend(2 * minute));
    await see(lock);
    await see(lock.unlock());
  },
  async "a majority decides, and a minority is released"({ create, clients, key, see }) {
    for (const [index, client] of clients.entries()) {
      await client.set(key, "other");
      const lock = await see(create().lock(key, minute));
      if (index === 0 && lock.unlock) await see(lock.unlock());
    }
  },
  async "errors of servers are events"({ create, clients, key, see }) {
    await Promise.all(clients.map((client) => client.sadd(key, "member")));
    await see(create().lock(key, minute));
    for (const ttl of [1.5, 0, undefined]) await see(create().lock(`${key}:b`, ttl));
    await new Promise((resolve) => clients[0]?.once("end", resolve).disconnect());
    await see(create().lock(`${key}:b`, minute));
  },
  async "options and members"({ Redlock, clients, see }) {
    for (const options of [
      undefined,
      null,
      { retryCount: "3", driftFactor: 0, lockScript: "ignored" },
      Object.create({ retryDelay: 7 }),
    ]) {
      const redlock = new Redlock(clients, options);
      await see([redlock.driftFactor, redlock.retryCount, redlock.retryDelay, redlock.retryJitter]);
      await see([redlock.servers === clients, redlock instanceof EventEmitter, redlock.lockScript === "ignored"]);
    }
    await see((async () => new Redlock([]))());
    await see(new Redlock(clients).quit());
  },
  async "a program changes the scripts and the value"({ create, key, see }) {
    const mark = (script: string): string => `redis.call("set", KEYS[1] .. ":mark", #ARGV .. ARGV[1]) ${script}`;
    const redlock = create({ lockScript: mark, extendScript: mark, unlockScript: mark });
    redlock._random = () => "this host";
    const lock = await see(redlock.lock(key, minute));
    await see(lock.extend(minute));
    await see(redlock.lock(key, minute));
  },
};

describe.each([1, 3])("redlock 4.2 and the drop-in agree on %i servers:", (servers) => {
  test.each(Object.entries(programs))("%s", async (_, program) => {
    expect(await run(ours, program, servers)).toEqual(await run(original, program, servers));
  });
});

const clients: Readonly<Record<string, (port: number) => Untyped>> = {
  "ioredis 4": (port) => new (require("ioredis-4"))({ port, dropBufferSupport: true }),
  "ioredis 5.3 with stringNumbers": (port) => new (require("ioredis-5.3"))({ port, stringNumbers: true }),
  "ioredis-mock": () => new (require("ioredis-mock"))(),
  "node-redis 3": (port) => require("redis-3").createClient({ port, string_numbers: true }),
};

const lifecycleOn =
  (open: (port: number) => Untyped): Program =>
  async ({ create, key, port, see }) => {
    const client = await open(port);
    onTestFinished(() => (client.disconnect ? client.disconnect() : client.end(true)));
    const redlock = create({}, [client]);
    const lock = await see(redlock.lock(key, minute));
    await see(redlock.lock(key, minute));
    await see(lock.extend(2 * minute));
    await see(lock.unlock());
  };

test.each(Object.entries(clients))("both work on %s", async (_, open) => {
  const steps = await run(ours, lifecycleOn(open));
  expect(steps.map(({ error }) => error?.name)).toEqual([undefined, "LockError", undefined, undefined]);
  expect(steps).toEqual(await run(original, lifecycleOn(open)));
});

test("a stub gets the same calls from both", async () => {
  const program: Program = async ({ create, key, see }) => {
    const calls: unknown[] = [];
    const stub = {
      evalsha(_: string, args: unknown[], callback: (error: Error) => void) {
        calls.push([...args]);
        callback(new Error("NOSCRIPT"));
      },
      eval([, ...args]: unknown[], callback: (error: null, reply: number) => void) {
        calls.push(args);
        callback(null, 1);
      },
    };
    await (await create({}, [stub]).lock(key, minute)).unlock();
    await see(calls);
  };
  expect(await run(ours, program)).toEqual(await run(original, program));
});

test.each(["redlock-4", "@dlock/redis/redlock4"])(
  "with %s, a failed unlock that is not awaited leaves the process running",
  async (library) => {
    const program = `
    const Redlock = require("${library}");
    new Redlock([{ evalsha: (hash, args, callback) => callback(null, 0) }]).unlock({ resource: "a", value: "b" });
    setTimeout(() => console.log("running"), 100);`;
    const options = { cwd: import.meta.dirname, env: { ...process.env, NODE_OPTIONS: "" } };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ["-e", program], options);
    expect(stdout).toBe("running\n");
    expect(stderr).toContain("Unhandled rejection LockError");
  },
);

describe("the differences that docs/redlock.md lists:", () => {
  test("a ttl that is a string gives the right expiration", async () => {
    const program: Program = async ({ create, key, see }) => {
      const lock = await create().lock(key, "60000");
      await lock.extend("120000");
      await see(lock.expiration <= Date.now() + 2 * minute && lock.expiration > Date.now() + minute);
    };
    const stored = [["key = value 1, 2 min"]];
    expect(await run(original, program)).toMatchObject([{ value: false, stored }]);
    expect(await run(ours, program)).toMatchObject([{ value: true, stored }]);
  });

  test("an extension that meets an error keeps the lock", async () => {
    const failing =
      (count: number): Program =>
      async ({ create, clients: [client], key, see }) => {
        let failures = 0;
        const flaky = {
          eval: client?.eval.bind(client),
          evalsha(hash: string, args: unknown[], callback: (error: Error) => void) {
            const isExtension = args.at(-1) === 2 * minute;
            if (isExtension && failures++ < count) callback(new Error("timed out"));
            else (client as Untyped).evalsha(hash, args, callback);
          },
        };
        await see((await create({}, [flaky]).lock(key, minute)).extend(2 * minute));
      };
    const error = { name: "LockError" };
    expect(await run(original, failing(1))).toMatchObject([{ error, stored: [[]] }]);
    expect(await run(ours, failing(1))).toMatchObject([{ value: {}, stored: [["key = value 1, 2 min"]] }]);
    expect(await run(ours, failing(3))).toMatchObject([{ error, stored: [["key = value 1, 1 min"]] }]);
  });

  test("an extension does not revive a lock that was unlocked meanwhile", async () => {
    const program: Program = async ({ create, key, see }) => {
      const lock = await create().lock(key, minute);
      // The server must know the script, or it runs the extension after the release.
      await lock.extend(minute);
      await Promise.all([lock.extend(minute), lock.unlock()]);
      await see(lock.expiration > Date.now());
    };
    expect(await run(original, program)).toMatchObject([{ value: true, stored: [[]] }]);
    expect(await run(ours, program)).toMatchObject([{ value: false, stored: [[]] }]);
  });

  test("a shorter extension whose reply is lost shortens the expiration", async () => {
    const steps = await run(ours, async ({ create, clients: [client], key, see }) => {
      const lock = await create().lock(key, 5 * minute);
      await lock.extend(5 * minute);
      const lossy = {
        evalsha: (hash: string, args: unknown[], callback: (error: Error) => void) =>
          (client as Untyped).evalsha(hash, args, () => callback(new Error("timed out"))),
      };
      await see(create({}, [lossy]).extend(lock, minute));
      await see(lock);
    });
    expect(steps).toMatchObject([
      { error: { name: "LockError" }, stored: [["key = value 1, 1 min"]] },
      { value: { minutesLeft: 1 } },
    ]);
  });

  test("the extension of a lost lock rejects also without a limit of retries", async () => {
    const steps = await run(ours, async ({ create, clients: [client], key, see }) => {
      const lock = await create({ retryCount: -1 }).lock(key, minute);
      await client?.del(key);
      await see(lock.extend(minute));
    });
    expect(steps).toMatchObject([{ error: { name: "LockError", attempts: 1 } }]);
  });

  test.each(["redis-client-1", "redis"])("the promises of %s work too", async (library) => {
    const open = (port: number) => require(library).createClient({ socket: { port } }).connect();
    expect(await run(ours, lifecycleOn(open))).toEqual(await run(original, lifecycleOn(clients["ioredis 4"] as never)));
  });

  test("node-redis 4 in legacyMode works without false clientError events", async () => {
    const open = async (port: number) => {
      const client = require("redis-client-1").createClient({ socket: { port }, legacyMode: true });
      await client.connect();
      return client;
    };
    expect(await run(ours, lifecycleOn(open))).toEqual(await run(original, lifecycleOn(clients["ioredis 4"] as never)));
  });

  test("an object that is no client is refused before any server is locked", async () => {
    const steps = await run(ours, ({ create, clients: [client], key, see }) =>
      see(create({}, [client, {}]).lock(key, minute)),
    );
    expect(steps).toMatchObject([{ error: { message: expect.stringContaining("stubs with evalsha") }, stored: [[]] }]);
  });
});
