import { readFileSync } from "node:fs";
import { isSelected, startRedis } from "@dlock/testbed";
import { clockOrSkip } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { start, stopAfterTest } from "./dlock.js";

const page = readFileSync(new URL("../../../docs/command-line.md", import.meta.url), "utf8");
const hourMs = 3_600_000;
const secondsOf = (field: string) => Number(new RegExp(`${field}: (\\d+)`).exec(page)?.[1]);
const listOf = (field: string) => JSON.parse(new RegExp(`${field}: (\\[.*\\])`).exec(page)?.[1] ?? "[]") as string[];
const unitCommand = /^ExecStart=\S+\/(dlock once .*)$/m.exec(page)?.[1]?.split(" ") ?? [];

test("the manual's CronJob and systemd unit run the same command line", () => {
  expect(listOf("command").slice(0, 2)).toEqual(["dlock", "once"]);
  expect(unitCommand).toEqual([...listOf("command"), ...listOf("args")]);
});

test.runIf(isSelected("redis"))(
  "that line survives a failure, an eviction, a duplicate and a late start",
  async (context) => {
    const redis = await stopAfterTest(startRedis({}, { clock: true }));
    const clock = clockOrSkip(redis.server, context);
    const pod = (script: string) => start(redis.url, ...listOf("command").slice(1), "sh", "-c", script);
    const backUp = () => pod("echo done").ended;
    const [ran, skipped] = ["done\n", ""].map((stdout) => ({ status: 0, stdout, stderr: "" }));

    expect(await pod("exit 3").ended).toEqual({ status: 3, stdout: "", stderr: "" });
    const evicted = pod("echo began; exec sleep 300");
    await evicted.printed("began");
    evicted.child.kill("SIGTERM");
    expect((await evicted.ended).status).toBe("SIGTERM");

    // This run stands for the latest retry that the CronJob allows.
    const lateMs = (secondsOf("startingDeadlineSeconds") + secondsOf("activeDeadlineSeconds")) * 1_000;
    expect(await backUp()).toEqual(ran);
    expect(await backUp()).toEqual(skipped);
    clock.move(24 * hourMs - lateMs);
    expect(await backUp()).toEqual(ran);
    clock.move(lateMs);
    expect(await backUp()).toEqual(skipped);
  },
);
