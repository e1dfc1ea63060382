import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePort, isSelected, openRedis } from "@dlock/testbed";
import { afterAll, describe, expect, test } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "dlock-programs-"));
const children: ChildProcess[] = [];
afterAll(() => {
  // A test that failed did not end its program.
  for (const child of children) child.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
});

/** A program as its command starts it, with locks of its own. */
function start(name: string, env: Record<string, string> = {}) {
  const program = fileURLToPath(new URL(`../dist/${name}.js`, import.meta.url));
  const url = `sqlite:${join(folder, `${name}.db`)}`;
  const child = spawn(process.execPath, [program], { env: { ...process.env, DLOCK_URL: url, TMPDIR: folder, ...env } });
  children.push(child);
  let output = "";
  let errors = "";
  child.stdout.on("data", (chunk) => (output += chunk));
  child.stderr.on("data", (chunk) => (errors += chunk));
  const ended = once(child, "close");
  return {
    child,
    /** Resolves with its first lines, as soon as there are so many. */
    async lines(count: number): Promise<string[]> {
      while (output.split("\n").length <= count) await once(child.stdout, "data");
      return output.trim().split("\n");
    },
    /** Resolves with its lines when it has ended by itself. */
    async end(): Promise<string[]> {
      const [status] = await ended;
      expect(status, errors).toBe(0);
      return output.trim().split("\n");
    },
  };
}

describe.concurrent("each program does what its page says", () => {
  test("cron: one copy runs the job at each tick", async () => {
    const times = (await start("cron").end()).map((line) => line.split(" ")[0]);
    expect(times.length).toBeGreaterThanOrEqual(3);
    expect(new Set(times).size).toBe(times.length);
  });

  test("leader: another copy follows the one that is killed, with a larger token", async () => {
    const [first = "", , second = ""] = await start("leader").end();
    const parse = (line: string) => /^(copy \d) leads, with token (\d+)$/.exec(line)?.slice(1) ?? [];
    const [[leader, token], [successor, next]] = [parse(first), parse(second)];
    expect(successor).not.toBe(leader);
    expect(BigInt(next ?? 0)).toBeGreaterThan(BigInt(token ?? 0));
  });

  test("deploy: one copy migrates", async () => {
    const applied = (await start("deploy").end()).map((line) => Number(/applied (\d)/.exec(line)?.[1]));
    expect(applied.toSorted((one, other) => one - other)).toEqual([0, 0, 2]);
  });

  test("fenced: the late write is refused", async () => {
    const lines = await start("fenced").end();
    expect(lines.slice(0, 3)).toEqual(["slow reads 10", "quick reads 10", "quick writes 9: done"]);
    expect(lines).toContain("slow writes 9: refused");
  });

  test("fenced: a signal leaves no database behind", async () => {
    const temp = mkdtempSync(join(folder, "temp-"));
    const env = { TMPDIR: temp, DLOCK_URL: `sqlite:${join(folder, "interrupted.db")}` };
    const program = start("fenced", env);
    await program.lines(1);
    program.child.kill("SIGINT");
    await program.end();
    expect(readdirSync(temp)).toEqual([]);
  });

  test("timeout: what takes too long is rolled back", async () => {
    const lines = await start("timeout").end();
    expect(lines[1]).toMatch(/^Grace: rolled back/);
    expect(lines[2]).toBe("Edsger: bought, 8 left");
  });

  test("web: three frameworks sell each unit once", async () => {
    const shop = start("web");
    const urls = (await shop.lines(3)).map((line) => line.split(" ").at(-1) ?? "");
    const buys = urls.flatMap((url) => Array.from({ length: 5 }, () => fetch(url, { method: "POST" })));
    const statuses = (await Promise.all(buys)).map(({ status }) => status);
    expect(statuses.filter((status) => status === 200)).toHaveLength(10);
    expect(statuses.filter((status) => status === 409)).toHaveLength(5);
    shop.child.kill("SIGTERM");
    await shop.end();
  });

  test("metrics: Prometheus can read what locks do", async ({ expect }) => {
    const shop = start("metrics", { PORT: String(await freePort()) });
    const [url = ""] = await shop.lines(1);
    const read = async () => (await fetch(url)).text();
    const holds = /^dlock_hold_duration_count\{dlock_pattern="stock:\*".*\} [1-9]/m;
    await expect.poll(read, { timeout: 60_000 }).toMatch(holds);
    // Each series of the dashboard is there, but for calls that gave up: there may be none.
    const dashboard = readFileSync(new URL("../dashboard.json", import.meta.url), "utf8");
    const series = [...dashboard.matchAll(/(dlock_(?!abandoned)\w+)\[/g)].map(([, name]) => `\n${name}{`);
    expect(series.length).toBeGreaterThan(5);
    for (const name of series) await expect.poll(read, { timeout: 60_000 }).toContain(name);
    shop.child.kill("SIGINT");
    await shop.end();
  });

  test.runIf(isSelected("redis"))("worker: no payment of a customer is lost", async () => {
    const redis = await openRedis();
    const balances = await start("worker", { REDIS_URL: redis.url }).end();
    expect(balances.toSorted()).toEqual(["Ada: 100", "Edsger: 100", "Grace: 100"]);
  });

  test.runIf(isSelected("redis"))(
    "ticket: an order stays locked in the queue, and a duplicate job is skipped",
    async () => {
      const redis = await openRedis();
      expect(await start("ticket", { REDIS_URL: redis.url }).end()).toEqual([
        "order-7: locked",
        "order-7: shipped",
        "order-7: skipped, the ticket is used or expired",
        "order-7: free",
      ]);
    },
  );
});
