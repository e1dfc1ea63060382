import { quorum } from "@dlock/core/combinators";
import type { StartedRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { start } from "../own-server.js";
import { opener } from "../side.js";

const open = opener((close) => onTestFinished(close));
const firstSeen = "{0}\0dlock:first-seen";
const hourMs = 3_600_000;

/** Connects to the server as a member of a quorum, and resolves with the age that its claims report. */
async function ageAt(url: string): Promise<number | undefined> {
  const [side, ...others] = [open(url), open(url), open(url)];
  quorum([side.provider, ...others.map(({ provider }) => provider)]);
  const claim = side.claim(name());
  await claim.tryAcquire(performance.now() + 5_000);
  return claim.intactSince === undefined ? undefined : performance.now() - claim.intactSince;
}

const backdate = ({ client }: StartedRedis) => client.set(firstSeen, Date.now() - hourMs);

test("with appendonly, the data keeps its age in a restart, unless it is lost", async () => {
  const redis = await start({ appendonly: "yes" });
  expect(await ageAt(redis.url)).toBeLessThan(30_000);
  expect(await redis.client.pttl(firstSeen)).toBe(-1);
  await backdate(redis);
  await redis.server.restart({ keepData: true });
  expect(await ageAt(redis.url)).toBeGreaterThan(hourMs - 1_000);
  await redis.server.restart({ keepData: false });
  expect(await ageAt(redis.url)).toBeLessThan(30_000);
});

test("without appendonly, only the uptime counts, because a snapshot lacks the latest locks", async () => {
  const redis = await start();
  await ageAt(redis.url);
  expect(await redis.client.exists(firstSeen)).toBe(0);
  await backdate(redis);
  await redis.client.save();
  await redis.server.restart({ keepData: true });
  expect(await ageAt(redis.url)).toBeLessThan(30_000);
});

test("a server that refuses INFO reports no age, and one outside a quorum gets no key", async () => {
  const redis = await start({ appendonly: "yes", user: ["app", "on", ">secret", "~*", "&*", "+@all", "-info"] });
  expect(await ageAt(redis.url.replace("//", "//app:secret@"))).toBeUndefined();
  await open(redis.url).provider.inspect(name());
  expect(await redis.client.exists(firstSeen)).toBe(0);
});

test("a connect fails while the server loads its data", async () => {
  const redis = await start({ "key-load-delay": "1000", "loading-process-events-interval-bytes": "1024" });
  await Promise.all(Array.from({ length: 2_000 }, () => redis.client.set(name(), name())));
  await redis.client.save();
  const restarted = redis.server.restart({ keepData: true });
  const errors: string[] = [];
  const { provider } = open(redis.url);
  await until(() =>
    provider.connect().then(
      () => true,
      (error: unknown) => errors.push(String(error)) === 0,
    ),
  );
  await restarted;
  expect(errors).toContainEqual(expect.stringContaining("still loading its data"));
});
