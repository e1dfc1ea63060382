import { startRedis } from "@dlock/testbed";
import { describe, expect, test } from "vitest";
import { Client } from "../../src/tls-and-permissions/client.js";
import { measure } from "../../src/tls-and-permissions/measure.js";
import { outputsOf, readOutputs } from "../../src/tls-and-permissions/outputs.js";
import { rows, runRow } from "../../src/tls-and-permissions/rows.js";

/** The time limit for an error. It grows to twenty times the slowest successful connection of the run. */
const soon = 2_500;

describe.each(rows)("$name", (row) => {
  test("prints the expected output promptly and leaks no secret (update it with pnpm --filter integration-tests update-outputs)", async () => {
    for (const { backend, outcomes } of await runRow(row)) {
      const those = (odd: (outcome: (typeof outcomes)[number]) => boolean) =>
        outcomes.filter(odd).map(({ column, what, ms, leaks }) => ({ backend, column, what, ms, leaks }));
      expect(those(({ leaks }) => leaks.length > 0)).toEqual([]);
      // The successful cases show how busy the machine is.
      const control = Math.max(...outcomes.filter(({ printed }) => printed.startsWith("held")).map(({ ms }) => ms));
      expect(those(({ ms }) => ms > Math.max(soon, 20 * control))).toEqual([]);
      expect(outputsOf(outcomes)).toBe(await readOutputs(backend));
    }
  });
});

describe.runIf(rows.some(({ software }) => software === "redis"))("the checks detect", () => {
  test("a plaintext password, and a client process that exits", async () => {
    const redis = await startRedis();
    const client = new Client();
    try {
      const url = redis.url.replace("//", "//:Sn1ffMe@");
      const cases = [{ column: "password", what: "in clear", entry: { url } }] as const;
      const [outcome] = await measure({ name: "redis", cases }, { usual: client, trusting: client });
      expect(outcome?.leaks).toContain("sent in clear");
      client.kill();
      await expect(client.tryLock({ url })).rejects.toThrow("ended");
    } finally {
      client.kill();
      await redis.stop();
    }
  });
});
