import { randomUUID } from "node:crypto";
import { aborted } from "node:util";
import { type Config, createLocks, type Locks } from "@dlock/core";
import { leader, leadEach } from "@dlock/core/recipes";
import { isSelected, startRedisQuorum } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";
import { semaphoreBackends, urlOf } from "./semaphore-backends.js";

const keys = ["a", "b", "c", "d", "e", "f"];
/** The short `retry` makes the test quick, and the long `ttl` lets no lease expire on a busy machine. */
const timing = { ttl: 120_000, renewDeadline: 100_000, retry: 200 };
const patience = { timeout: 60_000 };

interface Member {
  readonly locks: Locks;
  readonly led: Set<string>;
  stop(): Promise<void>;
}

async function join(source: string | Config, name: string, owner: string): Promise<Member> {
  const locks = await createLocks(source, { backendTimeout: 60_000, on: { warning() {} } });
  const [led, controller] = [new Set<string>(), new AbortController()];
  const call = leadEach(locks, name, { keys, owner, signal: controller.signal, ...timing }, async (term, key) => {
    led.add(key);
    await aborted(term.signal as AbortSignal, term);
    led.delete(key);
  });
  onTestFinished(async () => void (await Promise.all([locks.close(), call])));
  const stop = (): Promise<void> => {
    controller.abort();
    return call;
  };
  return { locks, led, stop };
}

async function expectKeysToFollowTheFleet(source: string | Config, name: string = randomUUID()): Promise<void> {
  const first = await join(source, name, "first");
  await expect.poll(() => first.led.size, patience).toBe(6);
  const second = await join(source, name, "second");
  await expect.poll(() => [first.led.size, second.led.size], patience).toEqual([3, 3]);
  expect(first.led.union(second.led)).toEqual(new Set(keys));
  for (const key of second.led) expect((await leader(first.locks, `${name}:${key}`).current())?.owner).toBe("second");
  await first.stop();
  await expect.poll(() => second.led.size, patience).toBe(6);
}

test.each(semaphoreBackends)("on %s, the keys follow a process that joins and one that leaves", async (backend) => {
  await expectKeysToFollowTheFleet(await urlOf(backend));
});

test.runIf(isSelected("redis"))("on a quorum, the keys follow the fleet", async () => {
  const quorum = await startRedisQuorum();
  onTestFinished(() => quorum.stop());
  await expectKeysToFollowTheFleet(quorum.url);
});

test.runIf(isSelected("redis"))("in a migration, the keys follow the fleet", async () => {
  const [from, to] = [await urlOf("redis"), await urlOf("sqlite")];
  const backends = { from, to, moving: { migrate: { from: "from", to: "to" } } };
  await expectKeysToFollowTheFleet({ backends, default: "moving" } as Config);
});

test.runIf(isSelected("postgres")).each(["advisory", "for-update"])(
  "the strategy %s is refused, and the route in the message works",
  async (strategy) => {
    const [url, name] = [await urlOf("postgres"), randomUUID()];
    const backends = { main: `${url}?strategy=${strategy}`, leases: url };
    await using locks = await createLocks(backends.main);
    const refusal = { code: "LOCK_CONFIG", message: expect.stringContaining(`route "${name}:*"`) };
    await expect(leadEach(locks, name, { keys }, async () => {})).rejects.toMatchObject(refusal);
    await expectKeysToFollowTheFleet(
      { backends, default: "main", routes: { [`${name}:*`]: "leases" } } as Config,
      name,
    );
  },
);
