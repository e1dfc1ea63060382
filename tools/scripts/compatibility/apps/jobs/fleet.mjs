// Runs three instances of a service on Redis and three on PostgreSQL, while killing and redeploying them. Fails unless
// every tick ran exactly once. The arguments are builds of a service from examples/scheduled, which are used in turn.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const [period, ticks] = [2_000, 50];
const builds = process.argv.slice(2);
const tickOf = (time) => Math.floor(time / period);
const until = (time) => sleep(Math.max(0, time - Date.now()));

class Fleet {
  instances = new Set();
  runs = [];
  problems = [];
  #url;
  #started = 0;
  #onRun = () => {};

  constructor(url) {
    this.#url = url;
  }

  /** Starts instances until there are three, and resolves when they are ready. */
  fill() {
    return Promise.all(Array.from({ length: 3 - this.instances.size }, () => this.#start()));
  }

  /** Resolves with the instance that begins the next run, or with any instance if no run begins. */
  nextRunner() {
    const none = sleep(2 * period).then(() => [...this.instances][0]);
    return Promise.race([new Promise((resolve) => (this.#onRun = resolve)), none]);
  }

  async stop(instance, signal) {
    this.instances.delete(instance);
    const closed = once(instance, "close");
    instance.kill(signal);
    const limit = setTimeout(() => instance.kill("SIGKILL"), 15_000);
    const [status, endedBy] = await closed;
    clearTimeout(limit);
    // After its shutdown, Nest sends itself the signal again.
    if (status !== 0 && endedBy !== signal) {
      this.problems.push(`after ${signal}, an instance exited with ${status ?? endedBy}`);
    }
    for (const run of this.runs) if (run.instance === instance && signal === "SIGKILL") run.mayBeCut = true;
  }

  #start() {
    const build = builds[this.#started++ % builds.length];
    const instance = spawn(process.execPath, [build], { env: { ...process.env, DLOCK_URL: this.#url } });
    this.instances.add(instance);
    // Node, the scheduler and dlock may all print warnings in a correct run. A crash shows in the exit status.
    createInterface(instance.stderr).on("line", (line) => console.log(`${build} (stderr): ${line}`));
    return new Promise((ready, reject) => {
      instance.on("close", () => {
        if (this.instances.delete(instance)) this.problems.push(`${build} exited unexpectedly`);
        reject(new Error(this.problems.join("\n")));
      });
      createInterface(instance.stdout).on("line", (line) => {
        const [time, , event] = line.split(" ");
        if (line.endsWith("is ready")) ready();
        else if (event === "ends") this.runs.findLast((run) => run.instance === instance).hasEnded = true;
        else if (event !== "begins") this.problems.push(`${build}: ${line}`);
        else {
          this.runs.push({ instance, tick: tickOf(Date.parse(time)) });
          this.#onRun(instance);
        }
      });
    });
  }
}

const faults = {
  "killed in the job": async (fleet) => fleet.stop(await fleet.nextRunner(), "SIGKILL"),
  "stopped in the job": async (fleet) => fleet.stop(await fleet.nextRunner(), "SIGTERM"),
  "two stopped on the tick": async (fleet) => {
    await until((tickOf(Date.now()) + 1) * period + Math.random() * 6 - 2);
    await Promise.all([...fleet.instances].slice(0, 2).map((instance) => fleet.stop(instance, "SIGTERM")));
  },
  "killed after the job": async (fleet) => {
    const runner = await fleet.nextRunner();
    await until((tickOf(Date.now()) + 0.5) * period);
    await fleet.stop(runner, "SIGKILL");
  },
};

async function runWithFaults(name, url) {
  const fleet = new Fleet(url);
  const counts = {};
  let first;
  try {
    await fleet.fill();
    // Skip the first tick, which opens the connections and creates the tables.
    first = tickOf(Date.now()) + 2;
    await until(first * period - 100);
    for (let round = 0; tickOf(Date.now()) < first + ticks - 2; round++) {
      const [what, injectFault] = Object.entries(faults)[round % Object.keys(faults).length];
      await injectFault(fleet);
      counts[what] = (counts[what] ?? 0) + 1;
      await fleet.fill();
    }
    await until((first + ticks) * period);
  } finally {
    await Promise.all([...fleet.instances].map((instance) => fleet.stop(instance, "SIGTERM")));
  }
  const runs = Array.from({ length: ticks }, (_, n) => fleet.runs.filter(({ tick }) => tick === first + n).length);
  const wrong = runs.flatMap((count, n) => (count === 1 ? [] : [`tick ${n} had ${count} runs`]));
  const cut = fleet.runs
    .filter((run) => !run.hasEnded && !run.mayBeCut)
    .map(({ tick }) => `tick ${tick - first} was not finished`);
  const happened = Object.entries(counts).map(([what, count]) => `${count} × ${what}`);
  console.log(`${name}: ${ticks - wrong.length} of ${ticks} ticks ran once; ${happened.join(", ")}`);
  for (const problem of [...wrong, ...cut, ...fleet.problems]) {
    console.log(`${name}: ${problem}`);
    process.exitCode = 1;
  }
}

await Promise.all([
  runWithFaults("Redis", process.env.REDIS_URL),
  runWithFaults("PostgreSQL", process.env.POSTGRES_URL),
]);
