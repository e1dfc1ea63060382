import { once, type OnceOptions, runNow } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { ignore, type Scenario } from "../world/scenario.js";
import { defaultTtl, latencyMs, maxBackoffMs, refused, type Script, scripted } from "../world/script.js";
import type { Client } from "../world/simulation.js";

const key = "job";
const every = 20_000;
const tickMs = 0.9 * every;
const failure = new Error("the task failed");
/** On sessions, a run's span passes between the wall clocks of two clients. */
const skewMs = 400;

/** Resolves with true if the client has run the job. */
async function tick(script: Script, client: Client, options: OnceOptions, workMs = 1): Promise<boolean> {
  return (await script.call(client, (locks) => once(locks, key, options, () => sleep(workMs)))) !== undefined;
}

const tickLengths = scripted(["lease", "lease", "session", "quorum"], async (script, first, second) => {
  const { random } = script;
  const ttl = defaultTtl;
  for (const workMs of [random.between(200, tickMs), random.between(1.1, 1.5) * tickMs]) {
    const schedule = random.pick([{ every }, { next: new Date(first.machine.wallNow + every) }]);
    const ran = tick(script, first, { ...schedule, ttl }, workMs);
    await sleep(100);
    const kept = script.expectHeldFor(
      "a run keeps its tick, or lasts as long as its task",
      key,
      Math.max(tickMs, workMs) - 100,
    );
    await sleep(random.next() * 0.9 * tickMs);
    script.expect("a late caller skips the tick", !(await tick(script, second, { every, ttl })));
    await kept;
    script.expect("a free job runs", await ran);
    await sleep(every - tickMs);
  }
  for (const retryFailed of [true, false]) {
    const options = { every, atLeast: 3_000, retryFailed };
    const failed = script.call(first, (locks) => once(locks, key, options, () => Promise.reject(failure)));
    await script.expectError("once passes the task's error on", failed, failure, 0, latencyMs);
    await script.expectHeldFor("only retryFailed frees a failed tick", key, retryFailed ? 0 : options.atLeast);
  }
  if (script.backend.kind === "quorum") script.simulation.leftToExpire.add(first.name);
});

const jobFaults = scripted(["lease"], async (script, first, second, third) => {
  const { random, simulation } = script;
  for (const fault of [refused, { isReset: true }]) {
    const tickUntil = script.now + tickMs;
    const ran = tick(script, first, { every });
    await script.disturb(first, random.between(500, 8_500), fault);
    script.expect(
      "an outage costs no tick",
      await script.expectAfter("a job runs soon after an outage", ran, 0, maxBackoffMs),
    );
    await script.expectHeldFor(
      "a late run ends before the next tick",
      key,
      tickUntil - script.now - 100,
      tickUntil - script.now + 100,
    );
  }
  await Promise.all([
    script.disturb(first, 5_000, refused),
    script.expectError(
      "once retries for half the period",
      tick(script, first, { every: 8_000 }),
      "LOCK_BACKEND",
      4_000,
    ),
  ]);

  const ttl = 3_000;
  for (const client of [first, second]) {
    const tickUntil = script.now + tickMs;
    if (client === first) {
      void tick(script, client, { every, ttl }, 2 * every);
    } else {
      await tick(script, third, { every });
      void script.call(client, (locks) => runNow(locks, key, { ttl }, () => sleep(2 * every)));
    }
    await sleep(random.pick([200, random.between(200, 1.5 * every)]));
    simulation.crash(client);
    const restMs = tickUntil - script.now;
    await script.expectHeldFor(
      "a crashed run keeps its tick, or one ttl",
      key,
      Math.max(restMs - skewMs, (2 * ttl) / 3),
      Math.max(restMs + skewMs, ttl),
    );
    await sleep(skewMs);
  }
});

/** The schedule gets shorter while the lock of a run remains. */
const replacedRuns = scripted(["lease", "lease", "session"], async (script, first, second, third) => {
  const slow = { every: 4 * every };
  let warnings = 0;
  second.locks.on("warning", ({ code }) => {
    if (code === "JOB_BLOCKED") warnings += 1;
  });
  await tick(script, first, slow);
  await sleep(script.random.between(0.5, 0.95) * tickMs);
  script.expect("a run of the same tick is not replaced", !(await tick(script, second, { every })));
  await sleep(every / 2);
  const schedule = script.random.pick([{ every }, { next: new Date(second.machine.wallNow + every) }]);
  const tickUntil = script.now + tickMs;
  const outcomes = await Promise.all([second, third].map((client) => tick(script, client, schedule)));
  script.expect("one caller replaces the finished run of an earlier tick", outcomes.filter(Boolean).length === 1);
  const restMs = tickUntil - script.now;
  await script.expectHeldFor("the new run follows the new schedule", key, restMs - skewMs, restMs + skewMs);

  const isStrict = script.random.chance(0.5);
  const ran = isStrict ? tick(script, first, { ...slow, atLeast: 3 * every }) : tick(script, first, slow, 1.5 * every);
  await sleep(every);
  warnings = 0;
  script.expect("a running task or an explicit atLeast is not replaced", !(await tick(script, second, { every })));
  if (script.backend.kind === "lease") script.expect("a blocked job warns", warnings === 1);
  await ran;
  await sleep(slow.every);
});

const manualRuns = scripted(["lease", "lease", "session"], async (script, first, second, third) => {
  const run = (client: Client): Promise<void> =>
    script.call(client, (locks) => runNow(locks, key, { ttl: defaultTtl }, () => sleep(500)));
  await run(second);
  await script.expectNothingLeft("runNow releases a lock that was free", second);

  const tickUntil = script.now + tickMs;
  const ran = tick(script, first, script.random.pick([{ every }, { every, atLeast: tickMs }]), 1_000);
  await sleep(500);
  await script.expectError("runNow does not overlap a run", run(second), "LOCK_TIMEOUT", 0);
  await ran;
  // On a session, the process of the finished run learns of the request at its next heartbeat.
  const noticeMs = script.backend.kind === "session" ? defaultTtl / 3 + 250 : latencyMs;
  await script.expectAfter("runNow replaces a finished run", run(second), 500, 500 + noticeMs);
  // A rival calls just when the finished run is gone, and the slow client has not taken its place yet.
  void script.disturb(first, 3_000, { requestDelayMs: 100 }, "acquire");
  const slow = run(first);
  await script.expectHeldFor("runNow ends the finished run", key, 0, 200 + noticeMs);
  await Promise.all([slow, run(third).catch(ignore("LOCK_TIMEOUT"))]);
  const restMs = tickUntil - script.now;
  await script.expectHeldFor("runNow keeps the end of the tick", key, restMs - skewMs, restMs + skewMs);
});

/** After an outage at the tick, the second client comes back later than the first, by more than `atLeast`. */
const stragglers = scripted(["lease"], async (script, first, second) => {
  const outageMs = script.random.between(500, 5_000);
  void script.disturb(first, outageMs, refused);
  void script.disturb(second, outageMs + 1_400, refused);
  const outcomes = await Promise.all([first, second].map((client) => tick(script, client, { every, atLeast: 300 })));
  script.expect("a job runs once after an outage", outcomes.filter(Boolean).length === 1);
});

/** An operator frees the lock of a finished run, which leaves its mark behind. */
const staleMarks = scripted(["lease"], async (script, first, second) => {
  await tick(script, first, { every: 2 * every });
  await sleep(script.random.next() * every);
  script.evict(script.holds(key));
  script.expect("a freed job runs", await tick(script, second, { every }));
  await script.call(first, (locks) => runNow(locks, key, () => {}));
  await script.expectHeldFor("the mark of the latest run counts", key, tickMs);
});

export const jobScripts: Readonly<Record<string, Scenario>> = {
  tickLengths,
  jobFaults,
  replacedRuns,
  manualRuns,
  stragglers,
  staleMarks,
};
