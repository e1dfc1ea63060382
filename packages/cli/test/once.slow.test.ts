import { createLocks } from "@dlock/core";
import { isSelected, openRedis, openZooKeeper, startRedisQuorum } from "@dlock/testbed";
import { afterAll, describe, expect, test } from "vitest";
import { dlock, sqlite, start, stopAfterTest } from "./dlock.js";

const zooKeeper = isSelected("zookeeper") ? await openZooKeeper() : undefined;
afterAll(() => zooKeeper?.stop());
// The command only distinguishes a lease from a lock that ends with its process.
const backends = [
  ["sqlite", sqlite],
  ["zookeeper", () => `${zooKeeper?.url}/once`],
] as const;

describe.each(backends.filter(([name]) => name === "sqlite" || isSelected(name)))("on %s", (name, open) => {
  test("--now reruns a monthly job that has failed, but never overlaps a run", async () => {
    const [url, key] = [open(), crypto.randomUUID()];
    const tick = start(url, "once", key, "--every", "30d", "-c", "echo began; read line; exit 3");
    await tick.printed("began");
    const refused = await dlock(url, "once", key, "--now", "-E", "0", "-c", "echo overlapped");
    expect(refused).toEqual({ status: 1, stdout: "", stderr: expect.stringContaining("not marked it as finished") });

    tick.child.stdin.end();
    // On ZooKeeper the first dlock stays alive for its tick, so its exit does not show when the run is marked.
    if (name !== "zookeeper") expect((await tick.ended).status).toBe(3);
    const rerun = () => dlock(url, "once", key, "--every", "30d", "--now", "-c", "echo again; exit 4");
    await expect.poll(rerun, { timeout: 60_000 }).toMatchObject({ status: 4, stdout: "again\n" });
    expect((await tick.ended).status).toBe(3);
    if (name === "zookeeper") return;
    expect(await dlock(url, "once", key, "--every", "30d", "-c", "echo twice")).toMatchObject({
      status: 1,
      stdout: "",
    });
  });

  test("--retry-failed frees the tick after a status, a missing command and a signal", async () => {
    const url = open();
    const job = ["once", crypto.randomUUID(), "--every", "1d", "--retry-failed"];
    expect(await dlock(url, ...job, "-c", "echo one; exit 3")).toMatchObject({ status: 3, stdout: "one\n" });
    expect(await dlock(url, ...job, "--", "./no-such-command")).toMatchObject({ status: 127 });
    const stopped = start(url, ...job, "-c", "echo three; exec sleep 300");
    await stopped.printed("three");
    stopped.child.kill("SIGTERM");
    expect((await stopped.ended).status).toBe("SIGTERM");
    await start(url, ...job, "-c", "echo four").printed("four");
    expect(await dlock(url, ...job, "-c", "echo five")).toMatchObject({ status: 0, stdout: "" });
  });

  test("a call behind a failed run exits with 1, and inspect shows the failure", async () => {
    const [url, key] = [open(), crypto.randomUUID()];
    const job = ["once", key, "--every", "1d"];
    start(url, ...job, "-c", "exit 3");
    const inspect = async () => JSON.parse((await dlock(url, "inspect", key, "--json")).stdout) as unknown;
    await expect.poll(inspect, { timeout: 60_000 }).toMatchObject({ holders: [{ finished: true, failed: true }] });
    expect((await dlock(url, "inspect", key)).stdout).toMatch(/failed\n$/);
    expect(await dlock(url, ...job, "-E", "0", "-c", "echo twice")).toEqual({
      status: 1,
      stdout: "",
      stderr: expect.stringMatching(/failed.*--now/),
    });
    expect(await dlock(url, ...job, "--now", "-c", "true")).toMatchObject({ status: 0 });
    // On ZooKeeper the lock has ended with the rerun.
    if (name === "zookeeper") return;
    expect(await dlock(url, ...job, "-c", "echo twice")).toEqual({ status: 0, stdout: "", stderr: "" });
  });

  test.each([
    ["ends its command", "exec sleep 300", "SIGTERM"],
    ["its command handles", "sleep 300 & wait", 0],
  ])("dlock does not outlast a SIGTERM that %s", async (_, script, status) => {
    const trap = status === 0 ? "trap 'exit 0' TERM;" : "";
    const job = start(open(), "once", crypto.randomUUID(), "--every", "1d", "-c", `${trap} echo began; ${script}`);
    await job.printed("began");
    job.child.kill("SIGTERM");
    expect((await job.ended).status).toBe(status);
  });

  test("neither the lock nor dlock outlasts --at-least", async () => {
    const url = open();
    const job = ["once", crypto.randomUUID(), "--every", "1d", "--at-least", "200ms", "-c", "echo ran"];
    expect(await dlock(url, ...job)).toMatchObject({ status: 0, stdout: "ran\n" });
    await expect.poll(() => dlock(url, ...job), { timeout: 60_000 }).toMatchObject({ status: 0, stdout: "ran\n" });
  });
});

test.each([
  ["--every 1d", 0, 0],
  ["--now", 0, 124],
  ["--now", 3, 3],
])("once %s reports a loss at the end of a command with status %d, and exits with %d", async (flags, own, status) => {
  const url = sqlite();
  const job = start(url, "once", "k", ...flags.split(" "), "--ttl", "1h", "-c", `echo began; read line; exit ${own}`);
  await job.printed("began");
  await using locks = await createLocks(url);
  await locks.forceRelease("k", { any: true, grace: 0 });
  job.child.stdin.end();
  expect(await job.ended).toMatchObject({ status, stderr: expect.stringMatching(/^dlock: .*had already finished\n$/) });
});

test.runIf(isSelected("redis")).each([
  ["a quorum", async () => (await stopAfterTest(startRedisQuorum(3))).url],
  ["the layout redisson-fenced", async () => `${(await stopAfterTest(openRedis())).url}?layout=redisson-fenced`],
])("on %s, a retry exits with 1, and its advice frees the tick", async (_, open) => {
  const [url, key] = [await open(), crypto.randomUUID()];
  const job = ["once", key, "--every", "1d", "--prefix", "shop:", "-c"];
  expect((await dlock(url, ...job, "exit 3")).status).toBe(3);
  const retry = await dlock(url, ...job, "echo ran");
  expect(retry).toEqual({ status: 1, stdout: "", stderr: expect.not.stringContaining("--now") });
  const [, flags = ""] = /dlock release KEY (.*)/.exec(retry.stderr) ?? [];
  const released = await dlock(url, "release", `shop:${key}`, ...flags.split(" "), "--yes");
  expect(released).toMatchObject({ status: 0, stderr: expect.not.stringContaining("--now") });
  expect(await dlock(url, ...job, "echo ran")).toMatchObject({ status: 0, stdout: "ran\n" });
  expect(await dlock(url, ...job, "echo ran")).toEqual({ status: 0, stdout: "", stderr: "" });
});

test("--at-least must be shorter than --every, but --now ignores it", async () => {
  const job = ["once", "k", "--every", "1m", "--at-least", "1m", "--retry-failed", "-c", "exit 3"];
  const refused = await dlock(sqlite(), ...job);
  expect(refused).toMatchObject({ status: 125, stderr: expect.stringContaining("--at-least must be shorter") });
  expect(await dlock(sqlite(), ...job, "--now")).toEqual({ status: 3, stdout: "", stderr: "" });
});

test("a tick warns if an unmarked lease blocks it for longer than its period", async () => {
  const url = sqlite();
  await using locks = await createLocks(url);
  await (await locks.acquire("k")).expireIn(86_400_000);
  const skipped = await dlock(url, "once", "k", "--every", "1m", "-c", "echo ran");
  expect(skipped).toEqual({ status: 0, stdout: "", stderr: expect.stringContaining("stays blocked") });
});

test("for the lease of a daily job, dlock release suggests --now instead of a day-long grace", async () => {
  const url = sqlite();
  await dlock(url, "once", "k", "--every", "1d", "--", "false");
  const { stderr } = await dlock(url, "release", "k", "--any");
  expect(stderr).toContain("dlock once KEY --now -- COMMAND");
  expect(stderr).not.toContain("--grace");
});

test("once needs --every or --now", async () => {
  const refused = await dlock(sqlite(), "once", "k", "--", "true");
  expect(refused).toMatchObject({ status: 125, stderr: expect.stringMatching(/^dlock: .*--every.*--now.*\n$/) });
});

test.each([
  ["once k -c true --every", "1ms"],
  ["run k -c true --ttl", "30d"],
  ["run k -c true --wait", "30d"],
  ["release k --any --grace", "30d"],
])("dlock %s %s is rejected, and the limit in the error is itself accepted", async (line, time) => {
  const url = sqlite();
  const refused = await dlock(url, ...line.split(" "), time);
  const [, limit = "none"] = /at (?:least|most) (\w+)\.$/m.exec(refused.stderr) ?? [];
  const again = await dlock(url, ...line.split(" "), limit);
  // The shortest period gives a lease of milliseconds, which a busy machine loses. It was accepted all the same.
  const isAccepted = again.status !== 125 || again.stderr.includes("was lost before its task began");
  expect([refused.status, isAccepted], again.stderr).toEqual([125, true]);
});
