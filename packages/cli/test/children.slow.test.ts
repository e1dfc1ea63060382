import { createLocks } from "@dlock/core";
import { describe, expect, test } from "vitest";
import { dlock, sqlite, start } from "./dlock.js";
import { shell } from "./shell.js";

/** Starts a child that prints `alone` when the command has exited, and keeps stdout open until it is stopped. */
const child = "(while kill -0 $$ 2>/dev/null; do sleep 0.05; done; echo alone; exec sleep 300) &";
const notice = expect.stringMatching(/^dlock: stopped the background processes.*\n$/);

// On Windows, `dlock run` refuses to run.
describe.skipIf(process.platform === "win32")("a child that outlives the command", () => {
  test("is stopped after ten seconds, in which the lock is renewed, and the status stays", async () => {
    const startedAt = performance.now();
    const ended = await dlock(sqlite(), "once", "k", "--every", "1d", "--ttl", "9s", "-c", `${child} exit 0`);
    expect(ended).toEqual({ status: 0, stdout: "alone\n", stderr: notice });
    expect(performance.now() - startedAt).toBeGreaterThan(10_000);
  });

  test.each(["SIGINT", "SIGTERM", "SIGQUIT", "SIGHUP"] as const)("is stopped by %s during the wait", async (signal) => {
    const run = start(sqlite(), "run", "k", "-c", `${child.replace("exec sleep 300", "sleep 8; echo late")} exit 3`);
    await run.printed("alone");
    run.child.kill(signal);
    expect(await run.ended).toMatchObject({ status: 3, stdout: "alone\n" });
  });

  test("is not awaited after a SIGTERM that the command has handled", async () => {
    const run = start(sqlite(), "run", "k", "-c", 'trap "exit 0" TERM; sleep 300 & echo began; wait');
    await run.printed("began");
    run.child.kill("SIGTERM");
    expect(await run.ended).toEqual({ status: 0, stdout: "began\n", stderr: "" });
  });

  test("goes on after SIGUSR1", async () => {
    const run = start(sqlite(), "run", "k", "-c", child.replace("exec sleep 300", "sleep 1; echo done"));
    await run.printed("alone");
    run.child.kill("SIGUSR1");
    expect(await run.ended).toEqual({ status: 0, stdout: "alone\ndone\n", stderr: "" });
  });

  test.each([
    [0, 124],
    [3, 3],
  ])("is stopped by a loss, which turns the status %d into %d", async (own, status) => {
    const url = sqlite();
    const run = start(url, "run", "k", "--ttl", "6s", "-c", `${child} exit ${own}`);
    await run.printed("alone");
    await using locks = await createLocks(url);
    await locks.forceRelease("k", { any: true, grace: 0 });
    expect(await run.ended).toMatchObject({ status, stderr: expect.stringContaining('"k"') });
  });

  test("is left alone once it has its own session", async () => {
    const daemon = `perl -MPOSIX -e "select undef, undef, undef, 0.3; setsid; exec q(await released; echo alive)"`;
    expect(await shell(`$DLOCK run k -c '${daemon} &'; touch released`)).toBe("alive");
  });
});
