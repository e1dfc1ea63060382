import { execFile } from "node:child_process";
import dns from "node:dns";
import { createRequire } from "node:module";
import { promisify } from "node:util";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { start } from "../own-server.js";

/** As `localhost` has them, and many hosts in a network. */
const both = [
  { address: "::1", family: 6 },
  { address: "127.0.0.1", family: 4 },
];

test.each(["ioredis", "node-redis"])(
  "%s: the process exits even if the host's first address failed",
  async (driver) => {
    const redis = await start();
    const program = `
    import dns from "node:dns";
    dns.lookup = (_host, _options, done) => done(null, ${JSON.stringify(both)});
    const { createLocks } = await import(${JSON.stringify(import.meta.resolve("@dlock/core"))});
    const locks = await createLocks("redis://two.example:${redis.port}?driver=${driver}");
    const other = locks.acquire("k");
    console.log(await locks.withLock("k2", () => "held"));
    await (await other).release();`;
    const args = ["--input-type=module", "-e", program];
    const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 20_000 });
    expect(stdout).toBe("held\n");
  },
);

test.each(["ioredis", "node-redis"])(
  "%s: if no address of a host is reachable, the error gives the cause",
  async (driver) => {
    // To load the library may take longer than the timeout.
    createRequire(import.meta.url)(driver === "ioredis" ? "ioredis" : "redis");
    vi.spyOn(dns, "lookup").mockImplementation(
      ((_host: string, _options: object, done: Function) => void done(null, both)) as never,
    );
    onTestFinished(() => void vi.restoreAllMocks());
    const locks = await createLocks(`redis://two.example:1?driver=${driver}`, { backendTimeout: 500 });
    onTestFinished(() => locks.close());
    await expect(locks.tryAcquire("k")).rejects.toThrow("ECONNREFUSED 127.0.0.1:1");
  },
);
