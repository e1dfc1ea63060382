import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { openRedis, CorruptingLink } from "@dlock/testbed";
import { afterAll, expect, onTestFinished, test } from "vitest";

const redis = await openRedis();
afterAll(() => redis.stop());

/** The fields of Kvrocks 2.14.0 that matter here. */
const kvrocks = "kvrocks_version:2.14.0\r\nredis_version:4.0.0\r\nrole:master\r\nconnected_slaves:0\r\n";

/** Resolves with the findings about a server that replies to INFO with `info`, and to SET with `setReply`. */
async function findingsOf(info: string, setReply = "$-1\r\n"): Promise<string[]> {
  let connected = false;
  const mangle = (chunk: Buffer) => {
    if (!connected) return { chunk };
    if (String(chunk) === "$-1\r\n") return { chunk: Buffer.from(setReply) };
    return { chunk: Buffer.from(String(chunk).includes("# Server") ? `$${info.length}\r\n${info}\r\n` : chunk) };
  };
  const link = await CorruptingLink.start(redis.port, mangle);
  onTestFinished(() => link.close());
  const provider = redisProvider({ url: `redis://127.0.0.1:${link.port}` });
  onTestFinished(() => provider.close());
  // Its reply comes after those of all commands that a new connection sends.
  await provider.inspect?.("key");
  connected = true;
  return ((await provider.diagnose?.()) ?? []).map(({ level, message }) => `${level}: ${message}`);
}

test("Kvrocks is judged by its commands, not by the version of Redis that it reports", async () => {
  const findings = await findingsOf(kvrocks);
  expect(findings).toContain("ok: Kvrocks 2.14.0");
  expect(findings.filter((finding) => !finding.startsWith("ok"))).toEqual([]);
  expect(await redis.client.keys("dlock:dlock-doctor:*")).toEqual([]);
});

test.each([
  [kvrocks, "fail: Kvrocks 2.14.0 has no SET with the option GET: use a later version"],
  ["redis_version:6.0.20\r\n", "fail: Redis 6.0.20 is too old: use 6.2 or later"],
])("a server without SET … GET fails the check: %j", async (info, finding) => {
  expect(await findingsOf(info, "-ERR syntax error\r\n")).toContain(finding);
});

const healthy = {
  redis_version: "7.4.0",
  maxmemory: "0",
  maxmemory_policy: "noeviction",
  aof_enabled: "1",
  role: "master",
  connected_slaves: "0",
};
const infoWith = (changes: object): string =>
  Object.entries({ ...healthy, ...changes })
    .map(([name, value]) => (value === undefined ? "" : `${name}:${value}\r\n`))
    .join("");

test.each([
  [{}, undefined],
  [{ maxmemory_policy: "volatile-lru" }, undefined],
  [{ maxmemory: undefined }, undefined],
  [{ maxmemory: undefined, maxmemory_policy: "volatile-lru" }, /^fail: .*volatile-lru/],
  [{ maxmemory_policy: undefined }, /^warn: .*could not check.*maxmemory-policy/],
  [{ aof_enabled: undefined }, /^warn: .*appendonly.*could not check/],
  [{ role: "active-replica" }, /^fail: .*each node grants/],
  [{ role: undefined }, /^warn: .*primary.*could not check/],
  [{ connected_slaves: undefined }, /^warn: .*replicas.*could not check/],
])("only what INFO shows counts as safe: %o", async (changes, problem) => {
  const problems = (await findingsOf(infoWith(changes))).filter((finding) => !finding.startsWith("ok"));
  expect(problems).toEqual(problem ? [expect.stringMatching(problem)] : []);
});

test.each([
  [{ maxmemory: undefined, maxmemory_policy: "volatile-lru" }, "LOCK_CONFIG"],
  [{ maxmemory: "1000000", maxmemory_policy: "eviction" }, "LOCK_CONFIG"],
  [{ maxmemory: "0", maxmemory_policy: "allkeys-lru" }, "accepted"],
  [{ maxmemory: undefined, maxmemory_policy: undefined }, "accepted"],
])("a server is refused only for a policy that it reports: %o", async (changes, expected) => {
  const info = infoWith(changes);
  let hasReplied = false;
  const link = await CorruptingLink.start(redis.port, (chunk) => {
    const text = String(chunk).replace(/\$\d+\r\n# Memory\r\n[^]*?\r\n\r\n/, () => `$${info.length}\r\n${info}\r\n`);
    hasReplied ||= text.includes(info);
    return { chunk: Buffer.from(text) };
  });
  onTestFinished(() => link.close());
  await using locks = await createLocks(`redis://127.0.0.1:${link.port}`, { on: { warning() {} } });
  const outcome = await locks.inspect("key").then(
    () => "accepted",
    ({ code }: { code: string }) => code,
  );
  expect([hasReplied, outcome]).toEqual([true, expected]);
});
