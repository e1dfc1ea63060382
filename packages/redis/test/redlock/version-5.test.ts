import { once } from "node:events";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import * as ours from "@dlock/redis/redlock";
import { until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { type Program, programRunner, type Step, type Untyped } from "./comparison.js";

const require = createRequire(import.meta.url);
const original: unknown = require("redlock-5");
const run = await programRunner();
const minute = 60_000;

/** After a failed `acquire`, redlock 5 also emits the refusals of its cleanup. So the comparison counts each event once. */
const withDistinctEvents = (steps: readonly Step[]): Step[] =>
  steps.map((step) => ({ ...step, events: [...new Set(step.events)] }));

const programs: Readonly<Record<string, Program>> = {
  async "extend replaces the lock, and release ends it"({ library, create, key, see }) {
    const redlock = create();
    const first = await see(redlock.acquire([key, `${key}:b`], minute));
    const second = await see(first.extend(2 * minute));
    await see([first, first === second, second instanceof library.Lock, second.redlock === redlock]);
    await see(second.release());
    await see(second.extend(minute));
  },
  async "a contended lock rejects with the votes of each attempt"({ library, create, key, see }) {
    const redlock = create();
    await see(redlock.acquire([key], minute));
    await see((await see(redlock.acquire([`${key}:a`, key], minute))) instanceof library.ExecutionError);
    await see(redlock.acquire([key], minute, { retryCount: 0 }));
    await see(redlock.acquire([key], minute, null));
  },
  async "a lost lock is neither extended nor released"({ create, clients, key, see }) {
    const lock = await see(create({ retryCount: 0 }).acquire([key], minute));
    await Promise.all(clients.map((client) => client.set(key, "other")));
    await see(lock.extend(minute));
    await see(lock.release());
  },
  async "a lock is rebuilt from its members"({ library, create, key, see }) {
    const { resources, value, expiration } = await see(create().acquire([key], minute));
    const extended = await see(new library.Lock(create(), resources, value, [], expiration).extend(2 * minute));
    await see(create().release({ resources, value: extended.value }));
  },
  async "using passes on the result and the error of the routine"({ create, key, see }) {
    await see(create().using([key], minute, (signal: AbortSignal) => see(signal.aborted)));
    await see(create().using([key], minute, null, () => Promise.reject(new Error("of the routine"))));
  },
  async "using rejects if the lock was lost"({ create, clients, key, see }) {
    await see(
      create({ retryCount: 0 }).using([key], minute, () => Promise.all(clients.map((client) => client.del(key)))),
    );
  },
  async "wrong arguments"({ Redlock, create, key, see }) {
    await see((async () => new Redlock([]))());
    for (const duration of [1.5, "1000", undefined]) await see(create().acquire([key], duration));
    await see(create().using([key], 550, async () => {}));
    await see(create().using([key], minute, {}));
  },
  async "a script among the settings"({ Redlock, clients, key, see }) {
    await see(new Redlock(clients, { acquireScript: () => "return 0", retryCount: 0 }).acquire([key], minute));
  },
  async "settings, scripts and quit"({ Redlock, clients, key, see }) {
    const acquireScript = (script: string): string => `redis.call("set", KEYS[1] .. ":mark", ARGV[2]) ${script}`;
    const redlock = new Redlock(new Set(clients), { retryCount: "3", retryDelay: 7 }, { acquireScript });
    await see([redlock.settings, redlock.clients, Object.keys(redlock.scripts)]);
    await see(redlock.acquire([key], minute));
    await see(redlock.quit());
  },
};

describe.each([1, 3])("redlock 5 and the drop-in agree on %i servers:", (servers) => {
  test.each(Object.entries(programs))("%s", async (_, program) => {
    const expected = withDistinctEvents(await run(original, program, servers));
    expect(withDistinctEvents(await run(ours, program, servers))).toEqual(expected);
  });
});

const lifecycleOn =
  (open: (port: number) => Untyped): Program =>
  async ({ create, key, port, see }) => {
    const client = await open(port);
    onTestFinished(() => client.disconnect());
    const redlock = create({}, [client]);
    const lock = await redlock.acquire([key], minute);
    await see(redlock.acquire([key], minute).catch(({ name }: Error) => name));
    const extended = await lock.extend(2 * minute);
    await see(extended.value);
    await see(extended.release().then(() => "released"));
  };
const ioredis4 = (port: number): unknown => new (require("ioredis-4"))({ port });

test.each<[string, (port: number) => unknown]>([
  ["ioredis 4", ioredis4],
  ["ioredis 5.3 with dropBufferSupport", (port) => new (require("ioredis-5.3"))({ port, dropBufferSupport: true })],
  ["ioredis-mock", () => new (require("ioredis-mock"))()],
])("both work on %s", async (_, open) => {
  const steps = withDistinctEvents(await run(ours, lifecycleOn(open)));
  expect(steps.map(({ value }) => value)).toEqual(["ExecutionError", "value 1", "released"]);
  expect(steps).toEqual(withDistinctEvents(await run(original, lifecycleOn(open))));
});

test("a stub gets the same calls from both", async () => {
  const program: Program = async ({ create, key, see }) => {
    const stub = { evalsha: vi.fn().mockRejectedValue(new Error("NOSCRIPT")), eval: vi.fn().mockResolvedValue(1) };
    await create({}, [stub]).using([key], minute, async () => {});
    await see([...stub.evalsha.mock.calls, ...stub.eval.mock.calls].map((args) => args.slice(1)));
  };
  expect(await run(ours, program)).toEqual(await run(original, program));
});

describe("the differences that docs/redlock.md lists:", () => {
  test("a failed attempt emits no events for its cleanup, and an error of a server is also a clientError", async () => {
    const program: Program = ({ create, key, see }) =>
      see(
        create({ retryCount: 0 }, [{ evalsha: () => Promise.reject(new Error("down")) }])
          .acquire([key], minute)
          .catch(() => {}),
      );
    expect((await run(original, program))[0]?.events).toEqual(["error: Error down", "error: Error down"]);
    expect((await run(ours, program))[0]?.events).toEqual(["clientError: Error down", "error: Error down"]);
  });

  test("the error of the routine wins over that of the release", async () => {
    const program: Program = ({ create, clients: [client], key, see }) =>
      see(
        create().using([key], minute, () =>
          client?.del(key).then(() => Promise.reject(new RangeError("of the routine"))),
        ),
      );
    expect(await run(original, program)).toMatchObject([{ error: { name: "ExecutionError" } }]);
    expect(await run(ours, program)).toMatchObject([{ error: { name: "RangeError" } }]);
  });

  test("a lock that has expired when it is granted is refused", async () => {
    const program: Program = ({ create, key, see }) => see(create().acquire([key], 2));
    expect(await run(original, program)).toMatchObject([{ value: { minutesLeft: 0 } }]);
    expect(await run(ours, program)).toMatchObject([{ error: { name: "ExecutionError" } }]);
  });

  test.each<[string, (port: number) => unknown]>([
    ["node-redis 4", (port) => require("redis-client-1").createClient({ socket: { port } }).connect()],
    ["ioredis with stringNumbers", (port) => new (require("ioredis-5.3"))({ port, stringNumbers: true })],
  ])("%s works too", async (_, open) => {
    expect(await run(ours, lifecycleOn(open))).toEqual(await run(ours, lifecycleOn(ioredis4)));
  });

  test.each(["redis-client-5", "redis"])("%s works with a leftover legacyMode, which it ignores", async (library) => {
    const open = (port: number) => require(library).createClient({ socket: { port }, legacyMode: true }).connect();
    expect(await run(ours, lifecycleOn(open))).toEqual(await run(ours, lifecycleOn(ioredis4)));
  });

  test("a client that takes callbacks is sent to the entry for version 4", () => {
    const client = require("redis-client-1").createClient({ legacyMode: true });
    expect(() => new ours.default([client])).toThrow("@dlock/redis/redlock4");
  });
});

describe("using aborts its signal", () => {
  // The first extension is due after about a second, and the lock would be certain for another minute.
  const settings = { automaticExtensionThreshold: minute, driftFactor: 0 };
  const duration = minute + 1_000;
  const aborted = (signal: AbortSignal): Promise<unknown> =>
    once(signal, "abort", { signal: AbortSignal.timeout(20_000) });

  test.each([1, 3])("at the first refusal by a majority of %i servers", async (servers) => {
    const program: Program = ({ create, clients, key, see }) =>
      create(settings)
        .using([key], duration, async (signal: Untyped) => {
          await Promise.all(clients.map((client) => client.set(key, "other")));
          await see(aborted(signal).then(() => signal.error.name));
        })
        .catch(() => {});
    const [step] = await run(ours, program, servers);
    expect(step?.value).toBe("ExecutionError");
    expect(step?.events).toHaveLength(servers);
  });

  test.each([0, -1])(
    "also if the error of one server arrives before the deciding refusal, with retryCount %i",
    async (retryCount) => {
      let isLost = false;
      const server = (reply: () => Promise<number>): Untyped => ({ evalsha: async () => (isLost ? reply() : 1) });
      const servers = [
        server(() => Promise.reject(new Error("down"))),
        server(async () => 0),
        server(() => sleep(50, 0)),
      ];
      const redlock = new ours.default(servers, { ...settings, retryCount });
      const section = redlock.using(["key"], duration, async (signal) => {
        isLost = true;
        await aborted(signal);
        isLost = false;
        return signal.error?.name;
      });
      expect(await section).toBe("ExecutionError");
    },
  );

  test("not while a minority refuses and the others fail", async () => {
    let calls = 0;
    let isBroken = false;
    const failing: Untyped = { evalsha: async () => (isBroken ? Promise.reject(new Error(`call ${++calls}`)) : 1) };
    const refusing: Untyped = { evalsha: async () => 0 };
    const redlock = new ours.default([failing, { ...failing }, refusing], { ...settings, retryCount: 0 });
    await redlock.using(["key"], duration, async (signal) => {
      isBroken = true;
      await until(() => calls > 6 || signal.aborted);
      isBroken = false;
      expect(signal.aborted).toBe(false);
    });
  });
});

describe("programs for redlock 4 on this entry:", () => {
  test("an object that extend has replaced still extends the lock, until any of them releases it", async () => {
    const evalsha = vi.fn(async () => 1);
    const redlock = new ours.default([{ evalsha } as never]);
    const first = await redlock.acquire(["key"], minute);
    const overlapping = await Promise.all([first.extend(minute), first.extend(minute)]);
    const last = await first.extend(2 * minute);
    expect(evalsha).toHaveBeenCalledTimes(4);
    expect(last.expiration).toBeGreaterThan(Date.now() + minute);
    await first.release();
    for (const lock of [first, ...overlapping, last]) await expect(lock.extend(minute)).rejects.toThrow("expired");
  });
});
