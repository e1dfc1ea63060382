import { isSelected, startRedis, startRedisQuorum } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { dlock, type Side, start } from "../src/contender.js";
import { violations } from "../src/history.js";
import { checkPair } from "../src/pair.js";
import { count } from "../src/scenes.js";

/** These libraries poll with delays of up to 250 ms, so they only get a fair share if the lock is sometimes free. */
const polling = { rest: 10, share: 0.05, wakeUp: 1_000 };

const redisPy = (url: string): Side => ({
  title: "redis-py",
  language: "python",
  args: ["redis-py", url, "stock:42"],
  neverRenews: true,
});
const redsync = (urls: readonly string[]): Side => ({
  title: "redsync",
  language: "go",
  args: ["redsync", urls.map((url) => new URL(url).host).join(), "stock:42"],
  neverRenews: true,
});

async function server() {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  return redis.url;
}

describe.runIf(isSelected("redis"))("libraries that lock with SET NX PX", () => {
  test("redis-py", async (context) => {
    const url = await server();
    await checkPair(redisPy(url), dlock({ url, namespace: "", order: "none" }, "stock:42"), polling, context);
  });

  test("redsync on one server", async (context) => {
    const url = await server();
    await checkPair(redsync([url]), dlock({ url, namespace: "", order: "none" }, "stock:42"), polling, context);
  });

  test("redsync on three servers", async (context) => {
    const quorum = await startRedisQuorum();
    onTestFinished(() => quorum.stop());
    const ours = dlock({ url: quorum.url, namespace: "" }, "stock:42");
    await checkPair(redsync(quorum.nodes.map(({ url }) => url)), ours, polling, context);
  });

  test("with dlock's own namespace, the checker sees overlaps", async (context) => {
    const url = await server();
    const both = [await start(redisPy(url), context), await start(dlock({ url }, "stock:42"), context)];
    const history = await count(both, { threads: 1, sections: 200, rest: 0 });
    expect(violations(history)).toContainEqual(expect.stringMatching(/^overlap/));
  });
});
