import { spawn } from "node:child_process";
import { once } from "node:events";
import { createLocks, type ProviderNotice } from "@dlock/core";
import { ensureInstalled } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { freshDatabase } from "../helpers/fresh-database.js";
import { openServers } from "../helpers/server.js";

const command = "/usr/bin/mariadb-dump";

describe.each(await openServers("mariadb"))("during a dump of $name", (server) => {
  /** Resolves with locks and a hold while a dump is stalled because its output is not being read. */
  async function duringDump(options: (database: string) => readonly string[]) {
    await ensureInstalled({ name: "mariadb-dump", files: [command], apt: ["mariadb-client"] });
    const { url, name, query } = await freshDatabase(server);
    await query("CREATE TABLE big AS SELECT REPEAT('x', 1000) AS text FROM seq_1_to_5000");
    const warnings: string[] = [];
    const on = { warning: ({ code, message }: ProviderNotice) => void warnings.push(`${code} ${message}`) };
    const locks = await createLocks(url, { backendTimeout: 5_000, on });
    onTestFinished(() => locks.close());
    await locks.withLock("readers", { mode: "shared" }, () => {});
    const held = await locks.acquire("leader", { ttl: 6_000 });
    const { hostname, port, username, password } = new URL(url);
    const login = ["--no-defaults", "--skip-ssl", "--protocol=tcp", "-h", hostname, "-P", port, "-u", username];
    const dump = spawn(command, [...login, ...options(name), name], { env: { MYSQL_PWD: password } });
    onTestFinished(() => void dump.kill("SIGKILL"));
    await once(dump.stdout, "readable");
    await expect.poll(() => dump.stdout.readableLength).toBeGreaterThan(10_000);
    return { locks, held, warnings };
  }

  test("an error and a warning name the backup", async () => {
    const { locks, held, warnings } = await duringDump(() => []);
    await expect(locks.acquire("order")).rejects.toThrow("--single-transaction");
    await expect.poll(() => held.signal.aborted).toBe(true);
    expect(warnings.join("\n")).toMatch(/TABLE_LOCKED .*--single-transaction/);
  });

  test.each([
    ["--single-transaction", () => ["--single-transaction"]],
    ["--ignore-table", (name: string) => ["", "_holders"].map((end) => `--ignore-table=${name}.dlock_leases${end}`)],
  ])("locks work with %s", async (_, options) => {
    const { locks, held } = await duringDump(options);
    expect(await locks.withLock("order", () => "done")).toBe("done");
    expect(await held.release()).toBe(true);
  });
});
