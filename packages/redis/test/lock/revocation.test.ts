import type { LeaseClaim } from "@dlock/core/adapter";
import { startRedis } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../side.js";

const redis = await startRedis({ appendonly: "no" });
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

describe.each([
  ["exclusive lock", {}, {}],
  ["shared lock", {}, { mode: "shared" }],
  ["permit", {}, { limit: 2 }],
  ["Redisson lock", { layout: "redisson" }, {}],
  ["fenced Redisson lock", { layout: "redisson-fenced" }, {}],
] as const)("a revoked %s", (_, options, request) => {
  /** The lease is shorter than the claim's ttl, so that an extension shows. */
  async function revokedHold(remainingMs: number) {
    const { claim, provider } = open(redis.url, options);
    const key = name();
    const holder = claim(key, { ...request, ttl: 600_000 }) as LeaseClaim;
    const token = await acquireClaim(holder);
    await holder.renew(remainingMs);
    await provider.revoke!(key, token);
    return { provider, key, holder, token };
  }

  test("is not granted, extended or made renewable by a repeated attempt", async () => {
    const { provider, key, holder, token } = await revokedHold(60_000);
    expect.soft(await holder.tryAcquire(deadlineIn())).toBeUndefined();
    const { holders, waiters } = await provider.inspect(key);
    expect(holders).toMatchObject([{ fencingToken: token }]);
    expect.soft(holders[0]?.expiresIn).toBeLessThanOrEqual(60_000);
    expect(waiters).toEqual([]);
    expect(await holder.renew(60_000)).toBe(false);
    expect(holder.revoked).toBe(true);
  });

  test("expires while its claim retries, which then gets a new hold", async () => {
    const { holder, token } = await revokedHold(1_500);
    expect(await acquireClaim(holder)).toBeGreaterThan(token);
    expect(await holder.renew(600_000)).toBe(true);
  });
});

test("a revoked lock stays revoked after a downgrade, and other readers can renew", async () => {
  const { claim, provider } = open(redis.url);
  const key = name();
  const writer = claim(key) as LeaseClaim;
  await provider.revoke!(key, await acquireClaim(writer));
  expect(await writer.downgrade!()).toBe(true);
  const reader = claim(key, { mode: "shared" }) as LeaseClaim;
  await acquireClaim(reader);
  expect(await writer.renew(60_000)).toBe(false);
  expect(writer.revoked).toBe(true);
  expect(await reader.renew(60_000)).toBe(true);
});
