import { isSelected, startRedis, startRedisCluster } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { type Contender, dlock, type Side, start } from "../src/contender.js";
import { type Section, summary, violations } from "../src/history.js";
import { checkPair } from "../src/pair.js";
import { newCounter } from "../src/scenes.js";

/** Without a notification, a waiter would sleep until the lease expires, which takes more than a second. */
const notified = { rest: 0, share: 0.1, wakeUp: 500 };
const key = "stock:42";

const redisson = (kind: string, urls: readonly string[]): Side => ({
  title: "Redisson",
  language: "java",
  args: [kind, urls.join(), key],
});

async function server() {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  return redis.url;
}

describe.runIf(isSelected("redis"))("Redisson", () => {
  test.for([
    ["RLock", "redisson"],
    ["RFencedLock", "redisson-fenced"],
  ] as const)("%s on one server", async ([, layout], context) => {
    const url = await server();
    await checkPair(redisson(layout, [url]), dlock({ url, layout }, key), notified, context);
  });

  test("RFencedLock in a cluster", async (context) => {
    const cluster = await startRedisCluster();
    onTestFinished(() => cluster.stop());
    const [layout, nodes] = ["redisson-fenced", cluster.nodes.map(({ url }) => url)];
    await checkPair(redisson(layout, nodes), dlock({ url: cluster.url, layout }, key), notified, context);
  });

  test("a running fleet moves from Redisson's locks to dlock's, and back", async (context) => {
    const url = await server();
    const backends = {
      java: { url, layout: "redisson-fenced" },
      own: { url },
      moving: { migrate: { from: "java", to: "own" } },
    };
    const java = redisson("redisson-fenced", [url]);
    const [moving, own] = ["moving", "own"].map((stage) => dlock({ backends, default: stage }, key, undefined, stage));
    const counter = await newCounter();
    const history: Section[] = [];

    /** Counts until the function that it returns is called. */
    function work(member: Contender) {
      let isWanted = true;
      const done = (async () => {
        while (isWanted) history.push(...(await member.count(counter, { threads: 1, sections: 10, rest: 5 })));
      })();
      return async () => {
        isWanted = false;
        await done;
        member.signal("SIGKILL");
      };
    }

    // Two processes at a time. The older one is replaced, so Redisson never runs beside dlock's own locks alone.
    const fleet = [work(await start(java, context))];
    for (const side of [java, moving, moving, own, own, moving, moving, java, java] as Side[]) {
      fleet.push(work(await start(side, context)));
      const before = history.length;
      await expect.poll(() => history.length, { timeout: 60_000 }).toBeGreaterThan(before + 120);
      await fleet.shift()?.();
    }
    await fleet.shift()?.();
    const wrong = violations(history);
    process.stdout.write(`${context.task.name}: ${wrong.length} violations\n${summary(history)}\n`);
    expect(wrong.slice(0, 5)).toEqual([]);
  });
});
