import { hostname } from "node:os";
import { createLocks } from "@dlock/core";
import { isSelected, openPostgres } from "@dlock/testbed";
import { expect, test } from "vitest";
import { dlock, sqlite, stopAfterTest } from "./dlock.js";
import { shell, skipWithout } from "./shell.js";

// operate.slow.test.ts checks that a timeout names the holder on the other backends.
const backends = [
  ["sqlite", "", async () => sqlite()],
  ["postgres", "?strategy=advisory", async () => (await stopAfterTest(openPostgres())).url],
] as const;

test.each(backends.filter(([name]) => name === "sqlite" || isSelected(name)))(
  "on %s%s, -n names the holder",
  async (_, rest, open) => {
    const url = (await open()) + rest;
    await using locks = await createLocks(url, { owner: "web:1" });
    await locks.acquire("named");
    const refused = await dlock(url, "run", "named", "-n", "--", "true");
    expect(refused).toMatchObject({ status: 1, stderr: expect.stringContaining('is held by "web:1"\n') });
  },
);

test.runIf(isSelected("postgres"))("on postgres, inspect names the process that waits", async () => {
  const { url } = await stopAfterTest(openPostgres());
  await using locks = await createLocks(url);
  const lock = await locks.acquire("awaited");
  const waiting = locks.withLock("awaited", () => {});
  await expect.poll(async () => (await locks.inspect("awaited")).waiters).toHaveLength(1);
  const { stdout } = await dlock(url, "inspect", "awaited");
  await lock.release();
  await waiting;
  expect(stdout).toContain(`awaited  awaited by ${hostname()}:${process.pid}/`);
});

test("a long wait prints the holder once, but only on a terminal", async (context) => {
  skipWithout(context, ["terminal"]);
  const output = await shell(`
    $DLOCK run k --owner web:1 -c 'touch began; await go' & await began
    $DLOCK run k -- echo in a pipe > piped 2>&1 &
    script -qefc "$DLOCK run k -- echo ran; $DLOCK run other -- sleep 2" screen <>keyboard &
    for _ in $(seq 400); do grep -qs waiting screen && break; sleep 0.05; done
    sleep 2.5; touch go; wait; cat piped`);
  expect(output).toMatch(/^dlock: waiting for "k", held by web:1 {2}token \d+ .*\nran\nin a pipe$/);
});
