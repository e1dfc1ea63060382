import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { isSelected, openPostgres, openRedis } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";

const program = fileURLToPath(new URL("child/beside-bluebird.mjs", import.meta.url));

async function outcomeOf(scenario: string, url = "memory:"): Promise<string> {
  return (await promisify(execFile)(process.execPath, [program, scenario, url])).stdout.trim();
}

describe("with Bluebird as the global Promise", () => {
  test.runIf(isSelected("postgres"))("a transaction whose COMMIT is refused rejects", async () => {
    const postgres = await openPostgres();
    onTestFinished(() => postgres.stop());
    expect(await outcomeOf("transaction", postgres.url)).toMatch(/^rejected: .*duplicate key/);
  });

  test("a single attempt at several permits runs its task and releases them", async () => {
    expect(await outcomeOf("permits")).toBe("ran, and left 0 holders");
  });

  test("a forced release rejects if most members of a quorum fail", async () => {
    expect(await outcomeOf("quorum")).toMatch(/^rejected: .*the member is down/);
  });

  test.runIf(isSelected("redis"))("a Redis database that does not exist is refused", async () => {
    const redis = await openRedis();
    onTestFinished(() => redis.stop());
    const url = Object.assign(new URL(redis.url), { pathname: "/9999" }).href;
    expect(await outcomeOf("lock", url)).toMatch(/^rejected: .*out of range/);
  });
});
