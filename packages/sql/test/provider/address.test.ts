import { createLocks } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { expect, onTestFinished, test, vi } from "vitest";
import { application } from "../helpers/server.js";

const postgres = "postgres://u:p@127.0.0.1/d";
const mysql = "mysql://u:p@127.0.0.1/d";
const fromKnex = (url: string, more: object) =>
  sqlProvider(
    application(url, { connection: { host: "127.0.0.1", user: "u", password: "p", database: "d", ...more } }),
  );

// An uncaught error would fail the test run.
test.each<readonly [string, () => Parameters<typeof createLocks>[0], string]>([
  ["PGPORT=abc", () => (vi.stubEnv("PGPORT", "abc"), postgres), "port"],
  ["PGPORT=70000", () => (vi.stubEnv("PGPORT", "70000"), postgres), "port"],
  ["PGPORT=tcp://10.0.0.3:5432", () => (vi.stubEnv("PGPORT", "tcp://10.0.0.3:5432"), postgres), "port"],
  ["an empty socketPath", () => `${mysql}?socketPath=`, "path"],
  ["the port of an application's pg", () => fromKnex(postgres, { port: "abc" }), "port"],
  ["the port of an application's mysql2", () => fromKnex(mysql, { port: 70_000 }), "port"],
  ["the host of an application's mysql2", () => fromKnex(mysql, { port: 1, host: 5 }), "host"],
])("an address that Node rejects is a configuration error that names the field: %s", async (_, where, field) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const locks = await createLocks(where(), { backendTimeout: 2_000 });
  onTestFinished(() => locks.close());
  await expect(locks.tryAcquire("k")).rejects.toMatchObject({ code: "LOCK_CONFIG", field });
});
