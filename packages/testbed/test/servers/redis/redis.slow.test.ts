import { readdirSync } from "node:fs";
import { isSelected, openRedis, startRedis } from "@dlock/testbed";
import type { Redis } from "@dlock/testbed";
import { clockOrSkip } from "@dlock/testbed/kit";
import { afterEach, describe, expect, it } from "vitest";

const started: Redis[] = [];
async function redis(config?: Readonly<Record<string, string>>) {
  const one = await startRedis(config);
  started.push(one);
  return one;
}

afterEach(async () => {
  await Promise.all(started.splice(0).map((one) => one.stop()));
});

describe.runIf(isSelected("redis"))("a Redis server", () => {
  it("listens on loopback only, on a port of its own", async () => {
    const [one, other] = await Promise.all([redis(), redis()]);
    await one.client.set("key", "here");
    expect(await other.client.get("key")).toBeNull();
    expect(await one.client.config("GET", "bind")).toEqual(["bind", "127.0.0.1"]);
  });

  it("accepts directives, and fails to start with invalid ones, showing the end of its log", async () => {
    const one = await redis({ "maxmemory-policy": "allkeys-lru" });
    expect((await one.info("memory"))["maxmemory_policy"]).toBe("allkeys-lru");
    await expect(startRedis({ "maxmemory-policy": "whatever" })).rejects.toThrow(
      /redis ended; the end of its log:[^]*maxmemory-policy/,
    );
  });

  it("keeps acknowledged writes after a kill only if it is restarted with its data", async () => {
    const one = await redis();
    for (let n = 0; n < 100; n++) await one.client.set(`key ${n}`, n);
    await one.server.kill();
    await one.server.restart({ keepData: true });
    expect(await one.client.dbsize()).toBe(100);
    await one.server.restart({ keepData: true });
    expect(await one.client.get("key 99")).toBe("99");
    await one.server.restart({ keepData: false });
    expect(await one.client.dbsize()).toBe(0);
  });

  it("can be killed, restarted and stopped while it is paused", async () => {
    const one = await redis();
    await one.client.set("key", "value");
    await one.server.pause();
    await one.server.restart({ keepData: true });
    expect(await one.client.get("key")).toBe("value");
    await one.server.pause();
    await one.stop();
    await expect(one.client.get("key")).rejects.toThrow();
  });

  it("has an adjustable wall clock whose offset survives a kill and is cleaned up at the end", async (context) => {
    const one = await startRedis({}, { clock: true });
    started.push(one);
    const clock = clockOrSkip(one.server, context);
    const pid = async () => (await one.info("server"))["process_id"];
    const ahead = async () => Math.round((Number((await one.client.time())[0]) - Date.now() / 1_000) / 10);
    const pids = [await pid()];
    await one.client.set("key", "value", "PX", 30_000);
    clock.move(-3_600_000);
    expect(await ahead()).toBe(-360);
    expect(await one.client.pttl("key")).toBeGreaterThan(3_600_000);
    await one.server.restart({ keepData: true });
    expect(await ahead()).toBe(-360);
    clock.move(3_700_000);
    expect(await ahead()).toBe(10);
    expect(await one.client.get("key")).toBeNull();
    pids.push(await pid());
    // The files that libfaketime shares have the id of the process in their names.
    const shared = () => readdirSync("/dev/shm").filter((name) => pids.some((id) => name.endsWith(`_${id}`)));
    expect(shared()).not.toEqual([]);
    await one.stop();
    expect(shared()).toEqual([]);
  });

  it("can be an external server given by URL, which is left untouched", async () => {
    const [owner, before] = [await redis(), process.env["DLOCK_TEST_REDIS_URL"]];
    process.env["DLOCK_TEST_REDIS_URL"] = `${owner.url}/3`;
    try {
      const external = await openRedis();
      expect(external.server).toBeUndefined();
      const link = await external.link();
      expect(link.url).toBe(`redis://127.0.0.1:${link.port}/3`);
      await external.client.set("key", "value");
      await external.stop();
      await owner.client.select(3);
      expect(await owner.client.get("key")).toBe("value");
    } finally {
      if (before === undefined) delete process.env["DLOCK_TEST_REDIS_URL"];
      else process.env["DLOCK_TEST_REDIS_URL"] = before;
    }
  });
});
