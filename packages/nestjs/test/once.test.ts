import type { Lock } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { currentLock, Locks, Once, runNow } from "@dlock/nestjs";
import { Injectable, type ModuleMetadata, Scope } from "@nestjs/common";
import { Cron, Interval, ScheduleModule, SchedulerRegistry, Timeout } from "@nestjs/schedule";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { gate, start } from "./support.js";

const hour = 3_600_000;
/** Returns a cron expression whose next tick is `hours` from now, rounded down to the minute. */
function inHours(hours: number): string {
  const time = new Date(Date.now() + hours * hour);
  return `${time.getUTCMinutes()} ${time.getUTCHours()} * * *`;
}
const utc = { timeZone: "UTC" };

@Injectable()
class Jobs {
  @Cron(inHours(5), utc)
  @Once("below")
  async below(): Promise<string | undefined> {
    return "ran";
  }

  @Once("above")
  @Cron(inHours(10), utc)
  above(): void {}

  @Once("named")
  @Cron(inHours(15), { ...utc, name: "named" })
  named(): void {}

  @Once("interval")
  @Interval(2 * hour)
  interval(): void {}

  @Once("own", { every: 3 * hour })
  @Cron(inHours(20), utc)
  own(): void {}
}
const scheduled = { imports: [ScheduleModule.forRoot()], providers: [Jobs] };

test("only one of three instances runs the method", async () => {
  const store = memoryStore();
  const fleet = await Promise.all([1, 2, 3].map(() => start(scheduled, { backend: memoryProvider({ store }) })));
  const results = await Promise.all(fleet.map((app) => app.get(Jobs).below()));
  expect(results.filter((result) => result !== undefined)).toEqual(["ran"]);
});

test("the scheduler finds each job, and its lock stays for nine tenths of the time until its next tick", async () => {
  const app = await start(scheduled);
  const jobs = [...app.get(SchedulerRegistry).getCronJobs().values()];
  for (const job of jobs) await job.fireOnTick();
  app.get(Jobs).interval();
  const hoursOf = async (key: string) =>
    Math.round(((await app.get(Locks).inspect(key)).holders[0]?.expiresIn ?? 0) / 0.9 / hour);
  const keys = ["below", "above", "named", "interval", "own"];
  await expect.poll(() => Promise.all(keys.map(hoursOf))).toEqual([5, 10, 15, 2, 3]);
  expect(app.errors).toEqual([]);
});

test("the period is found when a bundler has renamed the classes of the scheduler", async () => {
  const rename = (value: string) => void Object.defineProperty(SchedulerRegistry, "name", { value });
  rename("e");
  onTestFinished(() => rename("SchedulerRegistry"));
  const app = await start(scheduled);
  await app.get(Jobs).below();
  const { holders } = await app.get(Locks).inspect("below");
  expect(Math.round(holders[0]!.expiresIn! / 0.9 / hour)).toBe(5);
});

test("a job runs in a test without the scheduler", async () => {
  const jobs = (await start({ providers: [Jobs] })).get(Jobs);
  expect([await jobs.below(), await jobs.below()]).toEqual(["ran", undefined]);
});

describe("a job that the scheduler does not run under its name", () => {
  class Outbox {
    @Cron(inHours(5), { ...utc, name: "outbox" })
    @Once((queue: string) => `flush:${queue}`)
    async flush(queue: string): Promise<string> {
      return queue;
    }

    @Cron(new Date(Date.now() + hour))
    @Once("launch")
    async launch(): Promise<string> {
      return "launched";
    }
  }
  const metadata = { imports: [ScheduleModule.forRoot()], providers: [Outbox] };
  const refusal = { code: "LOCK_CONFIG", message: expect.stringMatching(/keep the job's name.*pass every.*runNow/) };

  test.each<[string, (registry: SchedulerRegistry) => unknown]>([
    ["deleted", (registry) => registry.deleteCronJob("outbox")],
    ["stopped", (registry) => registry.getCronJob("outbox").stop()],
  ])("rejects a repeated call instead of skipping it, if it was %s", async (_, change) => {
    const store = memoryStore();
    const [app, other] = await Promise.all([1, 2].map(() => start(metadata, { backend: memoryProvider({ store }) })));
    for (const each of [app!, other!]) await change(each.get(SchedulerRegistry));
    const outbox = app!.get(Outbox);
    expect([await outbox.flush("mail"), await outbox.flush("sms")]).toEqual(["mail", "sms"]);
    await expect(outbox.flush("mail")).rejects.toMatchObject(refusal);
    expect(await other!.get(Outbox).flush("mail")).toBeUndefined();
  });

  test("skips a call that comes after the assumed period, if another instance has run it", async () => {
    const app = await start(metadata);
    app.get(SchedulerRegistry).deleteCronJob("outbox");
    const lock = await app.get(Locks).acquire("flush:mail", { ttl: hour });
    expect(await app.get(Outbox).flush("mail")).toBeUndefined();
    const now = performance.now.bind(performance);
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 28_000);
    onTestFinished(() => clock.mockRestore());
    expect(await app.get(Outbox).flush("mail")).toBeUndefined();
    await lock.release();
  });

  test("is not confused with a job that runs, a one-off job, or a scheduler that runs nothing", async () => {
    const app = await start(metadata);
    const outbox = app.get(Outbox);
    expect([await outbox.flush("mail"), await outbox.flush("mail")]).toEqual(["mail", undefined]);
    expect([await outbox.launch(), await outbox.launch()]).toEqual(["launched", undefined]);
    for (const job of app.get(SchedulerRegistry).getCronJobs().values()) await job.stop();
    expect([await outbox.flush("sms"), await outbox.flush("sms")]).toEqual(["sms", undefined]);
  });
});

describe("application startup", () => {
  class Unscheduled {
    @Once("job")
    async send(): Promise<void> {}
  }
  class Inherited extends Unscheduled {}
  class Delayed {
    @Timeout(hour)
    @Once("job")
    async send(): Promise<void> {}
  }
  class Overlong {
    @Once("job", { atLeast: 2 * hour })
    @Interval(hour)
    async send(): Promise<void> {}
  }
  class Misspelt {
    @Cron("0 3 * * *")
    @Once("job", { atleast: hour } as never)
    async send(): Promise<void> {}
  }

  test.each<[string, ModuleMetadata, RegExp]>([
    ["no schedule", { providers: [Unscheduled] }, /Unscheduled\.send.*@Cron or @Interval/],
    ["no schedule, in a controller", { controllers: [Unscheduled] }, /Unscheduled\.send/],
    ["no schedule, in a base class", { providers: [Inherited] }, /Inherited\.send/],
    [
      "no schedule, in a request-scoped provider",
      { providers: [{ provide: "jobs", useClass: Unscheduled, scope: Scope.REQUEST }] },
      /Unscheduled\.send/,
    ],
    ["only @Timeout", { providers: [Delayed] }, /Delayed\.send.*@Cron or @Interval/],
    ["an atLeast beyond its interval", { providers: [Overlong] }, /Overlong\.send: atLeast/],
    ["an unknown option", { providers: [Misspelt] }, /Misspelt\.send: options/],
  ])("fails for a job with %s", async (_, metadata, message) => {
    await expect(start(metadata)).rejects.toMatchObject({
      code: "LOCK_CONFIG",
      message: expect.stringMatching(message),
    });
  });

  class Importer {
    @Once("import", { every: hour })
    async run(): Promise<void> {}
  }
  class Prices extends Importer {}
  class Stock extends Importer {}
  class Cleanup {
    @Once("import", { atLeast: 0 })
    async files(): Promise<void> {}

    @Once("import", { atLeast: 0 })
    async rows(): Promise<void> {}
  }
  class Twice extends Importer {
    @Once("import", { every: 2 * hour })
    async again(): Promise<void> {}
  }

  test.each([
    ["Prices.run and Stock.run", [Prices, Stock]],
    ["Twice.again and Twice.run", [Twice]],
    ["Cleanup.files and Prices.run", [Cleanup, Prices]],
  ])("fails if %s have one key", async (names, providers) => {
    const outcome = await start({ providers }).then(() => "started", String);
    expect(outcome).toContain(`${names} use @Once with the key "import"`);
  });

  test("succeeds for a class that is provided twice, and for a key that only prevents overlaps", async () => {
    await expect(start({ providers: [Prices, { provide: "again", useClass: Prices }] })).resolves.toBeDefined();
    await expect(start({ providers: [Cleanup] })).resolves.toBeDefined();
  });

  test("succeeds for classes that inherit a job whose key function reads the provider", async () => {
    abstract class Feed {
      abstract readonly name: string;

      @Once(
        function (this: Feed) {
          return `import:${this.name}`;
        },
        { every: hour },
      )
      async run(): Promise<string> {
        return currentLock().key;
      }
    }
    const providers = ["prices", "stock"].map(
      (name) =>
        class extends Feed {
          readonly name = name;
        },
    );
    const app = await start({ providers });
    expect(await Promise.all(providers.map((type) => app.get(type).run()))).toEqual(["import:prices", "import:stock"]);
  });

  test("succeeds although a spy on the prototype hides the schedule", async () => {
    class Spied {
      @Cron("0 3 * * *")
      @Once("job")
      async send(): Promise<void> {}
    }
    vi.spyOn(Spied.prototype, "send");
    await expect(start({ providers: [Spied] })).resolves.toBeDefined();
  });

  test("succeeds for a job whose schedule is known only later", async () => {
    const config: { schedule?: { every: number; next: Date } } = {};
    const lateEvery = {
      get every(): number {
        return config.schedule!.every;
      },
    };
    class Late {
      @Once("every", lateEvery)
      async every(): Promise<string> {
        return "ran";
      }

      @Once("next", { next: { getTime: () => config.schedule!.next.getTime() } })
      async next(): Promise<string> {
        return "ran";
      }
    }
    const jobs = (await start({ providers: [Late] })).get(Late);
    config.schedule = { every: hour, next: new Date(Date.now() + hour) };
    expect([await jobs.every(), await jobs.next()]).toEqual(["ran", "ran"]);
  });

  test("succeeds for a job with only atLeast, and for one that a subclass schedules", async () => {
    class Scheduled extends Unscheduled {
      @Interval(hour)
      override send(): Promise<void> {
        return super.send();
      }

      @Once("other", { atLeast: 0 })
      async other(): Promise<string> {
        return "ran";
      }
    }
    const app = await start({ providers: [Scheduled] });
    await app.get(Scheduled).send();
    expect((await app.get(Locks).inspect("job")).holders).toHaveLength(1);
    expect(await app.get(Scheduled).other()).toBe("ran");
  });
});

describe("runNow", () => {
  class Reports {
    readonly end = gate();

    @Once((customer: string) => `report:${customer}`, { every: hour })
    async send(customer: string, how: "fails" | "waits" | "nests" | "succeeds"): Promise<unknown> {
      if (how === "fails") throw new Error("boom");
      if (how === "waits") await this.end.opened;
      return how === "nests" ? this.send("other", "succeeds") : `sent under ${currentLock().key}`;
    }

    plain(): void {}
  }
  const reports = async () => (await start({ providers: [Reports] })).get(Reports);

  test("reruns a failed job with its arguments, which a plain call skips before and after", async () => {
    const jobs = await reports();
    await expect(jobs.send("ada", "fails")).rejects.toThrow("boom");
    expect(await jobs.send("ada", "succeeds")).toBeUndefined();
    expect(await runNow(jobs, "send", "ada", "succeeds")).toBe("sent under report:ada");
    expect(await jobs.send("ada", "succeeds")).toBeUndefined();
  });

  test("accepts this, and checks the method's name and arguments", async () => {
    class Invoices {
      @Once("invoices", { every: hour })
      async send(count: number) {
        return count;
      }

      async resend() {
        const sent: number = await runNow(this, "send", 2);
        // @ts-expect-error The argument is not a number.
        await runNow(this, "send", "2");
        // @ts-expect-error There is no such method.
        await expect(runNow(this, "missing")).rejects.toMatchObject({ field: "runNow" });
        return sent;
      }

      retry() {
        return runNow(this, "send", 3);
      }
    }
    const invoices = (await start({ providers: [Invoices] })).get(Invoices);
    expect([await invoices.resend(), await invoices.retry()]).toEqual([2, 3]);
  });

  test("rejects while the job is running", async () => {
    const jobs = await reports();
    const running = jobs.send("ada", "waits");
    await expect(runNow(jobs, "send", "ada", "succeeds")).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    jobs.end.open();
    await running;
  });

  test("leaves the jobs that the method calls to their schedule", async () => {
    const jobs = await reports();
    await jobs.send("other", "succeeds");
    expect(await runNow(jobs, "send", "ada", "nests")).toBeUndefined();
  });

  test("rejects a method without @Once and a call during shutdown, which waits for an earlier call", async () => {
    const app = await start({ providers: [Reports] });
    const jobs = app.get(Reports);
    await expect(runNow(jobs, "plain")).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "runNow" });
    const earlier = runNow(jobs, "send", "ada", "waits");
    const closed = app.close();
    await expect.poll(() => runNow(jobs, "send", "grace", "succeeds").catch(String)).toMatch("LockClosedError");
    expect(await app.get(Locks).withLock("request", () => "served")).toBe("served");
    jobs.end.open();
    expect(await earlier).toBe("sent under report:ada");
    await closed;
  });
});

describe("a shutdown", () => {
  @Injectable()
  class Slow {
    readonly steps: string[] = [];
    readonly end = gate();
    signal: { readonly aborted: boolean } | undefined;

    @Once((name: string) => name, { every: hour })
    async run(name: string): Promise<void> {
      this.signal = currentLock().signal;
      this.steps.push(`${name} began`);
      await this.end.opened;
      this.steps.push(`${name} ended`);
    }

    beforeApplicationShutdown(): void {
      this.steps.push("database closed");
    }
  }
  const wait = () => new Promise((resolve) => setTimeout(resolve, 50));

  test("waits for a running job, and skips the ticks that come meanwhile and afterwards", async () => {
    const app = await start({ providers: [Slow] });
    const slow = app.get(Slow);
    const job = slow.run("first");
    const closed = app.close();
    await wait();
    const meanwhile = slow.run("meanwhile");
    expect(await app.get(Locks).withLock("request", () => "served")).toBe("served");
    slow.end.open();
    await Promise.all([job, meanwhile, closed]);
    await slow.run("afterwards");
    expect(slow.steps).toEqual(["first began", "first ended", "database closed"]);
  });

  test("ends the lock of a job that outlasts the grace period", async () => {
    const app = await start({ providers: [Slow] }, { backend: "memory:", grace: 20 });
    const slow = app.get(Slow);
    const job = slow.run("hangs");
    await app.close();
    expect(slow.signal?.aborted).toBe(true);
    slow.end.open();
    await expect(job).rejects.toMatchObject({ code: "LOCK_LOST" });
  });

  test.each(["@Once", "withLock", "no lock"])("with waitForCompletion, ends a job under %s", async (form) => {
    const [began, steps] = [gate(), [] as string[]];
    const work = async ({ signal }: Pick<Lock, "signal">) => {
      began.open();
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    };
    @Injectable()
    class Importer {
      constructor(readonly locks: Locks) {}

      @Cron(inHours(5), { ...utc, name: "import", waitForCompletion: true })
      async tick(): Promise<void> {
        if (form === "@Once") await this.run();
        else if (form === "withLock") await this.locks.withLock("import", work);
        else await work({ signal: AbortSignal.timeout(200) });
      }

      @Once("import", { every: hour })
      async run(): Promise<void> {
        await work(currentLock());
      }

      async onApplicationShutdown(): Promise<void> {
        steps.push(await this.locks.withLock("flush", () => "open").catch(({ code }) => code));
      }
    }
    const app = await start({ ...scheduled, providers: [Importer] }, { backend: "memory:", grace: 20 });
    void app.get(SchedulerRegistry).getCronJob("import").fireOnTick();
    await began.opened;
    await app.close();
    expect(steps).toEqual([form === "no lock" ? "open" : "LOCK_CLOSED"]);
  });

  test("skips a tick without an error if the backend has not responded yet", async () => {
    const [backend, response] = [memoryProvider(), gate()];
    const claim = backend.claim.bind(backend);
    backend.claim = (request) => Object.assign(claim(request), { tryAcquire: () => response.opened });
    const app = await start({ providers: [Slow] }, { backend, grace: 0 });
    const job = app.get(Slow).run("silent");
    const closed = app.close();
    await expect(job).resolves.toBeUndefined();
    response.open();
    await closed;
  });
});
