// Runs three copies of a service on Redis, and three on PostgreSQL, while they are killed and deployed. Fails unless each tick had one run.
// The arguments are the builds of the service, which take turns. Its job is that of examples/scheduled.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const [period, ticks] = [2_000, 50];
const builds = process.argv.slice(2);
const tickOf = (time) => Math.floor(time / period);
const until = (time) => sleep(Math.max(0, time - Date.now()));

class Fleet {
  copies = new Set();
  runs = [];
  problems = [];
  #url;
  #started = 0;
  #onRun = () => {};

  constructor(url) {
    this.#url = url;
  }

  /** Starts copies until there are three, and resolves when they are ready. */
  fill() {
    return Promise.all(Array.from({ length: 3 - this.copies.size }, () => this.#start()));
  }

  /** Resolves with the copy that begins the next run; with any copy if no run begins. */
  nextRunner() {
    const none = sleep(2 * period).then(() => [...this.copies][0]);
    return Promise.race([new Promise((resolve) => (this.#onRun = resolve)), none]);
  }

  async stop(copy, signal) {
    this.copies.delete(copy);
    const closed = once(copy, "close");
    copy.kill(signal);
    const limit = setTimeout(() => copy.kill("SIGKILL"), 15_000);
    const [status, endedBy] = await closed;
    clearTimeout(limit);
    // After its shutdown, Nest sends itself the signal again.
    if (status !== 0 && endedBy !== signal) {
      this.problems.push(`after ${signal} a copy ended with ${status ?? endedBy}`);
    }
    for (const run of this.runs) if (run.copy === copy && signal === "SIGKILL") run.mayBeCut = true;
  }

  #start() {
    const build = builds[this.#started++ % builds.length];
    const copy = spawn(process.execPath, [build], { env: { ...process.env, DLOCK_URL: this.#url } });
    this.copies.add(copy);
    copy.stderr.on("data", (text) => this.problems.push(`${build}: ${text}`));
    return new Promise((ready, reject) => {
      copy.on("close", () => {
        if (this.copies.delete(copy)) this.problems.push(`${build} ended by itself`);
        reject(new Error(this.problems.join("\n")));
      });
      createInterface(copy.stdout).on("line", (line) => {
        const [time, what] = line.split(" ");
        if (line.endsWith("is ready")) ready();
        else if (what === "ends") this.runs.findLast((run) => run.copy === copy).hasEnded = true;
        else if (what !== "begins") this.problems.push(`${build}: ${line}`);
        else {
          this.runs.push({ copy, tick: tickOf(Date.parse(time)) });
          this.#onRun(copy);
        }
      });
    });
  }
}

const mishaps = {
  "killed in the job": async (fleet) => fleet.stop(await fleet.nextRunner(), "SIGKILL"),
  "stopped in the job": async (fleet) => fleet.stop(await fleet.nextRunner(), "SIGTERM"),
  "two stopped on the tick": async (fleet) => {
    await until((tickOf(Date.now()) + 1) * period + Math.random() * 6 - 2);
    await Promise.all([...fleet.copies].slice(0, 2).map((copy) => fleet.stop(copy, "SIGTERM")));
  },
  "killed after the job": async (fleet) => {
    const runner = await fleet.nextRunner();
    await until((tickOf(Date.now()) + 0.5) * period);
    await fleet.stop(runner, "SIGKILL");
  },
};

async function disturb(name, url) {
  const fleet = new Fleet(url);
  const counts = {};
  let first;
  try {
    await fleet.fill();
    // The first tick opens the connections, and makes the tables.
    first = tickOf(Date.now()) + 2;
    await until(first * period - 100);
    for (let round = 0; tickOf(Date.now()) < first + ticks - 2; round++) {
      const [what, mishap] = Object.entries(mishaps)[round % Object.keys(mishaps).length];
      await mishap(fleet);
      counts[what] = (counts[what] ?? 0) + 1;
      await fleet.fill();
    }
    await until((first + ticks) * period);
  } finally {
    await Promise.all([...fleet.copies].map((copy) => fleet.stop(copy, "SIGTERM")));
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

await Promise.all([disturb("Redis", process.env.REDIS_URL), disturb("PostgreSQL", process.env.POSTGRES_URL)]);
