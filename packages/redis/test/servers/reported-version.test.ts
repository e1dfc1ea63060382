import { redisProvider } from "@dlock/redis";
import { openRedis, CorruptingLink } from "@dlock/testbed";
import { afterAll, expect, onTestFinished, test } from "vitest";

const redis = await openRedis();
afterAll(() => redis.stop());

/** The fields of Kvrocks 2.14.0 that matter here. */
const kvrocks = "kvrocks_version:2.14.0\r\nredis_version:4.0.0\r\nrole:master\r\n";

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
