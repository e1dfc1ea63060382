import { createLocks } from "@dlock/core";
import { until } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { dlock, sqlite, start } from "./dlock.js";

test("dlock release ends nothing without --yes or with another token, and reports an eviction", async () => {
  const url = sqlite();
  await using locks = await createLocks(url, { owner: "web:1", ttl: 600_000 });
  const token = String((await locks.acquire("k")).fencingToken);
  const [unconfirmed, other] = await Promise.all([
    dlock(url, "release", "k", "--token", token),
    dlock(url, "release", "k", "--token", "1", "--yes"),
  ]);
  expect(unconfirmed).toMatchObject({
    status: 125,
    stderr: expect.stringMatching(/held by web:1[^]*--grace 10m[^]*--yes/),
  });
  expect(other).toMatchObject({ status: 1, stderr: 'dlock: "k" has no hold with token 1\n' });
  const { stdout } = await dlock(url, "release", "k", "--token", token, "--grace", "0", "--yes", "--json");
  expect(JSON.parse(stdout)).toMatchObject({ ended: [{ owner: "web:1", fencingToken: token }], certain: false });
  expect((await locks.inspect("k")).holders).toEqual([]);
});

// On Windows, `dlock run` refuses to run.
test.skipIf(process.platform === "win32")(
  "a command whose lock is released by force gets SIGTERM, and exits before the lock is free",
  async () => {
    const url = sqlite();
    const script = 'trap "echo tidied; exit" TERM; echo began; sleep 300 & wait';
    const running = start(url, "run", "k", "--ttl", "9s", "--", "sh", "-c", script);
    await running.printed("began");
    const released = await dlock(url, "release", "k", "--any", "--yes");
    expect(released).toMatchObject({ status: 0, stdout: expect.stringContaining("Released") });
    expect(running.output.stdout).toBe("began\ntidied\n");
    expect(await running.ended).toMatchObject({
      status: 124,
      stderr: expect.stringContaining("was released by force"),
    });
  },
);

test("dlock release is not certain of a token that may belong to a local hand-off", async () => {
  const url = sqlite();
  await using locks = await createLocks(url, { owner: "web:1", ttl: 600_000 });
  const options = { handoff: { local: 5 } };
  const first = await locks.acquire("k", options);
  const waiting = locks.acquire("k", options);
  await first.extend();
  await first.release();
  const { stdout } = await dlock(
    url,
    "release",
    "k",
    "--token",
    String((await waiting).fencingToken),
    "--yes",
    "--json",
  );
  expect(JSON.parse(stdout)).toEqual({ key: "k", ended: [], certain: false });
});

test("dlock release is not certain of a downgraded hand-off beside another reader, with or without --yes", async () => {
  const url = sqlite();
  await using locks = await createLocks(url, { owner: "web:1", ttl: 600_000 });
  const options = { handoff: { local: 5 } };
  const first = await locks.acquire("k", options);
  const waiting = locks.acquire("k", options);
  await first.extend();
  await first.release();
  const downgraded = await waiting;
  await downgraded.downgrade();
  await locks.acquire("k", { mode: "shared", owner: "web:2" });
  const release = (...args: string[]) => dlock(url, "release", "k", "--token", `${downgraded.fencingToken}`, ...args);
  for (const { stdout } of await Promise.all([release("--json", "--yes"), release("--json")])) {
    expect(JSON.parse(stdout)).toEqual({ key: "k", ended: [], certain: false });
  }
  for (const { stderr } of await Promise.all([release("--yes"), release()])) {
    expect(stderr).toContain("may be the hold of web:1");
    expect(stderr).not.toContain("web:2");
  }
});

test.each([
  ["a free lock", ["free", "--any"], '"free" has no hold to end'],
  ["a token of a free lock", ["free", "--token", "1"], '"free" has no hold with token 1'],
  ["an old token of a held lock", ["held", "--token", "1"], '"held" has no hold with token 1'],
])("dlock release is certain of %s, with or without --yes", async (_, args, message) => {
  const url = sqlite();
  await using locks = await createLocks(url, { ttl: 600_000 });
  await locks.acquire("held");
  const release = (...flags: string[]) => dlock(url, "release", ...args, ...flags);
  for (const { status, stdout } of await Promise.all([release("--json"), release("--json", "--yes")])) {
    expect([status, JSON.parse(stdout)]).toEqual([1, { key: args[0], ended: [], certain: true }]);
  }
  expect(await release()).toMatchObject({ status: 1, stderr: `dlock: ${message}\n` });
});

test("dlock release is not certain of a token that SQLite has raised by one for a hand-off", async () => {
  const url = sqlite();
  await using locks = await createLocks(url, { ttl: 600_000 });
  const options = { handoff: { local: 1 } };
  const first = await locks.acquire("k", options);
  const waiting = locks.acquire("k", options);
  await until(async () => (await locks.inspect("k")).holders[0]?.fencingToken === first.fencingToken + 1n);
  const { stdout } = await dlock(url, "release", "k", "--token", `${first.fencingToken}`, "--yes", "--json");
  await first.release();
  await waiting;
  expect(JSON.parse(stdout)).toEqual({ key: "k", ended: [], certain: false });
});
