import { startRedis } from "@dlock/testbed";
import { describe, expect, test } from "vitest";
import { Client } from "../src/client.js";
import { measure } from "../src/measure.js";
import { outputsOf, readOutputs } from "../src/outputs.js";
import { rows, runRow } from "../src/rows.js";

/** ms in which the right way to a server, measured in the same run, certainly takes less than a twentieth. */
const soon = 2_500;

describe.each(rows)("$name", (row) => {
  test("prints what tools/tls-and-permissions/outputs has (pnpm --filter tls-and-permissions start writes it), soon, and tells no secret", async () => {
    for (const { backend, outcomes } of await runRow(row)) {
      const those = (odd: (outcome: (typeof outcomes)[number]) => boolean) =>
        outcomes.filter(odd).map(({ column, what, ms, leaks }) => ({ backend, column, what, ms, leaks }));
      expect(those(({ leaks }) => leaks.length > 0)).toEqual([]);
      // A server that has no processor for a handshake has none for others either.
      const control = Math.max(...outcomes.filter(({ printed }) => printed.startsWith("held")).map(({ ms }) => ms));
      expect(those(({ ms }) => ms > Math.max(soon, 20 * control))).toEqual([]);
      expect(outputsOf(outcomes)).toBe(await readOutputs(backend));
    }
  });
});

describe.runIf(rows.some(({ software }) => software === "redis"))("what would be found", () => {
  test("a password that is sent in clear, and a process that ends", async () => {
    const redis = await startRedis();
    const client = new Client();
    try {
      const url = redis.url.replace("//", "//:Sn1ffMe@");
      const cases = [{ column: "password", what: "in clear", entry: { url } }] as const;
      const [outcome] = await measure({ name: "redis", cases }, { usual: client, trusting: client });
      expect(outcome?.leaks).toContain("sent in clear");
      client.kill();
      await expect(client.ask({ url })).rejects.toThrow("ended");
    } finally {
      client.kill();
      await redis.stop();
    }
  });
});
