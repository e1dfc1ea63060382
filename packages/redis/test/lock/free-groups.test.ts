import { startRedis } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { lockKeysOf } from "../../src/client/keys/lock-keys.js";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

describe.each([
  { kind: { mode: "shared" }, value: "dlock2.|s" },
  { kind: { limit: 3 }, value: "dlock2.|p3" },
] as const)("the only holder of $kind", ({ kind, value }) => {
  function openKey() {
    const [{ claim }, key] = [open(redis.url), name()];
    return { claim: () => claim(key, { ...kind, ttl: 60_000 }), keys: lockKeysOf(`dlock:${key}`) };
  }

  test("takes and releases a free key with at most 15 commands in its scripts", async () => {
    const { claim } = openKey();
    const lockOnce = async () => {
      const holder = claim();
      await acquireClaim(holder);
      await holder.release();
    };
    await lockOnce();
    const { evalsha, ...counts } = await redis.countCommands(lockOnce);
    expect(evalsha).toBe(2);
    expect(Object.values(counts).reduce((sum, count) => sum + count)).toBeLessThanOrEqual(15);
  });

  test("writes three keys that expire, keeps its token when it asks again, and leaves nothing", async () => {
    const { claim, keys } = openKey();
    const [holder, groupKeys] = [claim(), [keys.lock, keys.holders, keys.tokens]];
    const token = await acquireClaim(holder);
    expect(await redis.client.get(keys.lock)).toBe(value);
    for (const key of groupKeys) expect(await redis.client.pttl(key)).toBeGreaterThan(30_000);
    expect(await holder.tryAcquire(deadlineIn())).toBe(token);
    await holder.release();
    expect(holder.missingAtRelease).toBeUndefined();
    expect(await redis.client.exists(groupKeys)).toBe(0);
  });

  test("inherits no holder from a deleted lock, and is not ended by that holder's release", async () => {
    const { claim, keys } = openKey();
    const [former, holder] = [claim(), claim()];
    await acquireClaim(former);
    await redis.client.del(keys.lock);
    const token = await acquireClaim(holder);
    await former.release();
    expect(former.missingAtRelease).toBe("lost");
    expect(await redis.client.hvals(keys.tokens)).toEqual([String(token)]);
  });

  test.each(["its hold has expired", "its token is gone"])("learns at its release that %s", async (damage) => {
    const { claim, keys } = openKey();
    const holder = claim();
    await acquireClaim(holder);
    const [claimName] = await redis.client.hkeys(keys.tokens);
    if (damage === "its token is gone") await redis.client.del(keys.tokens);
    else await redis.client.zadd(keys.holders, 1, claimName!);
    await holder.release();
    expect(holder.missingAtRelease).toBe("lost");
  });
});
