import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createLocks } from "@dlock/core";
import { describe, test, type TestContext } from "vitest";

const program = fileURLToPath(new URL("child/ticking.mjs", import.meta.url));
const hour = 3_600_000;

/** Creates a backend for one test, and a function that starts instances on it. Both are cleaned up after the test. */
async function service({ onTestFinished }: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "dlock-jobs-"));
  const url = `sqlite:${join(folder, "locks.db")}`;
  const locks = await createLocks(url, { connect: true });
  onTestFinished(() => locks.close().finally(() => rmSync(folder, { recursive: true, force: true })));

  /** Resolves when the instance is ready. */
  async function startInstance(variables: Record<string, string> = {}) {
    const env = { ...process.env, ...variables, DLOCK_URL: url, DLOCK_FAIL_ON_WARNING: "true" };
    const child = spawn(process.execPath, [program], { env });
    onTestFinished(() => void child.kill("SIGKILL"));
    let errors = "";
    child.stderr.on("data", (chunk) => (errors += chunk));
    const closed = once(child, "close");
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    const nextLine = async () => ((await lines.next()).value as string | undefined) ?? `ended: ${errors}`;
    function send(line: string): Promise<string> {
      child.stdin.write(`${line}\n`);
      return nextLine();
    }
    await nextLine();
    return {
      child,
      tick: (options: { period: number; ttl?: number; stops?: boolean }) => send(JSON.stringify(options)),
      finish: () => send("finish"),
      errors: () => closed.then(() => errors),
    };
  }
  return { locks, startInstance };
}

describe.concurrent("a job in several processes", () => {
  test("a run that outlasts its period continues, and the ticks during it are skipped", async (context) => {
    const { startInstance } = await service(context);
    const [slow, other] = await Promise.all([startInstance(), startInstance()]);
    const tick = { period: 200, ttl: 30_000 };
    context.expect(await slow.tick(tick)).toBe("begins");
    await sleep(3 * tick.period);
    context.expect([await other.tick(tick), await slow.tick(tick)]).toEqual(["skipped", "skipped"]);
    context.expect(await slow.finish()).toBe("ran");
    await context.expect.poll(() => other.tick(tick)).toBe("begins");
  });

  test("a process that dies in the job has used its tick, and the next tick is free", async (context) => {
    const { locks, startInstance } = await service(context);
    const [dying, other] = await Promise.all([startInstance({ OWNER: "dying" }), startInstance()]);
    context.expect(await dying.tick({ period: hour })).toBe("begins");
    dying.child.kill("SIGKILL");
    await dying.errors();
    context.expect(await other.tick({ period: hour })).toBe("skipped");
    const [holder] = (await locks.inspect("job")).holders;
    context.expect(holder?.owner).toBe("dying");
    context.expect((Date.now() - holder!.since!) / hour).toBeCloseTo(0, 1);
    context.expect(holder!.expiresIn! / hour).toBeCloseTo(0.9, 1);
  });

  test("clocks that differ by hours do not change how long the lock stays", async (context) => {
    const { locks, startInstance } = await service(context);
    const [ahead, behind] = await Promise.all([
      startInstance({ CLOCK: `${5 * hour}` }),
      startInstance({ CLOCK: `${-5 * hour}` }),
    ]);
    context.expect([await behind.tick({ period: hour }), await behind.finish()]).toEqual(["begins", "ran"]);
    context.expect(await ahead.tick({ period: hour })).toBe("skipped");
    context.expect((await locks.inspect("job")).holders[0]!.expiresIn! / hour).toBeCloseTo(0.9, 1);
  });

  test("an instance that is stopped on the tick runs the job, and its successor does not", async (context) => {
    const { startInstance } = await service(context);
    const old = await startInstance();
    context.expect([await old.tick({ period: hour, stops: true }), await old.finish()]).toEqual(["begins", "ran"]);
    context.expect([await old.errors(), old.child.exitCode]).toEqual(["", 0]);
    context.expect(await (await startInstance()).tick({ period: hour })).toBe("skipped");
  });
});
