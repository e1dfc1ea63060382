import type { AcquireOptions, FencingToken } from "@dlock/core";
import { sleep } from "../time/globals.js";
import type { Scenario } from "../world/scenario.js";
import { latencyMs, refused, scripted } from "../world/script.js";
import type { Client } from "../world/simulation.js";

const key = "key";
const handoff = { local: 2 };
const workMs = 100;

/** A counter leaves no gaps, so a token that a hand-off did not reserve is issued again. */
const handoffTokens = scripted(
  ["lease", "session"],
  async (script, client, other) => {
    const tokens: FencingToken[] = [];
    const work = (by: Client, options: AcquireOptions): Promise<void> =>
      script.call(by, (locks) =>
        locks.withLock(key, options, async ({ fencingToken }) => {
          tokens.push(fencingToken);
          await sleep(workMs);
        }),
      );
    const callers = Array.from({ length: 12 }, () => work(client, { handoff }));
    const failingReservations = script.disturb(client, script.random.pick([0, 20 * workMs]), refused, "raise");
    await sleep(latencyMs);
    await Promise.all([...callers, work(other, {}), failingReservations]);
    await work(other, {});

    const increase = tokens.every((token, index) => token > (tokens[index - 1] ?? -1n));
    script.expect("tokens increase through hand-offs", increase);
  },
  { tokens: "counter", hasQueue: true },
);

const handoffOptions = scripted(["lease"], async (script, client) => {
  for (const ttl of script.durations()) {
    const first = await script.acquire(client, key, { handoff });
    const waiting = script.acquire(client, key, { handoff, ttl });
    await sleep(workMs);
    await script.release(client, first);
    const second = await waiting;
    script.expectMs("a waiter with another ttl gets a lease of its own", script.leaseMs(key), ttl);
    await script.release(client, second);
  }
});

export const handoffScripts: Readonly<Record<string, Scenario>> = { handoffTokens, handoffOptions };
