import type { LeaseClaim } from "@dlock/core/adapter";
import { startRedis } from "@dlock/testbed";
import { acquireClaim, name, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));
const minute = 60_000;

describe.each([
  ["dlock", {}],
  ["dlock", { mode: "shared" }],
  ["dlock", { limit: 2 }],
  ["redisson", {}],
] as const)("in the layout %s with %j", (layout, options) => {
  test.each([
    [1, "before", 3 * minute],
    [2, "before", 3 * minute],
    [1, "after", minute / 2],
    [2, "after", minute / 2],
  ])(
    "a late renewal of %d leases does not lengthen a cooldown that ends %s the old lease",
    async (count, _when, firstTtl) => {
      const { claim, provider } = open(redis.url, { layout });
      const key = name();
      const keys = [key, name()].slice(0, count);
      const holders = keys.map((each) => claim(each, { ...options, ttl: firstTtl }) as LeaseClaim);
      const renew = (ttl: number) => Promise.all(holders.map((holder) => holder.renew(ttl)));
      for (const holder of holders) await acquireClaim(holder);
      const monitor = await redis.client.monitor();
      onTestFinished(() => monitor.disconnect());
      let late: string[] = [];
      monitor.on("monitor", (_: string, args: string[]) => {
        const isRenewal = /^eval/i.test(args[0] ?? "") && args.includes(String(4 * minute));
        if (isRenewal && args[3]?.endsWith(key)) late = args;
      });
      await renew(4 * minute);
      await until(() => late.length > 0);
      await renew(minute);

      // MONITOR escapes the NUL bytes in key names, and the line breaks in a script.
      const [command = "", ...args] = late.map((text) => text.replaceAll("\\x00", "\0").replaceAll("\\n", "\n"));
      await redis.client.call(command, ...args);
      expect((await provider.inspect(key)).holders[0]?.expiresIn).toBeLessThanOrEqual(minute);
    },
  );
});
