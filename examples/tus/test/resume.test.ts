import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { isSelected, openMongoDB, openPostgres, openRedis, startRedis } from "@dlock/testbed";
import { FileStore } from "@tus/file-store";
import { ERRORS, Server } from "@tus/server";
import { Upload } from "tus-js-client";
import { expect, onTestFinished, test, vi } from "vitest";
import { tusLocker } from "../src/locker.js";

const host = "127.0.0.1";
const { signal } = new AbortController();
const backends = [
  ["redis", openRedis],
  ["postgres", openPostgres],
  ["mongodb", openMongoDB],
] as const;

/** Starts a tus server with its own connections to the backend, and resolves with its port. */
async function startInstance(url: string, directory: string, backendTimeout?: number): Promise<number> {
  const locks = await createLocks(url, { backendTimeout });
  const datastore = new FileStore({ directory });
  const tus = new Server({ path: "/files", datastore, locker: tusLocker(locks), lockDrainTimeout: 100 });
  const http = tus.listen({ host, port: 0 });
  onTestFinished(async () => {
    http.close().closeAllConnections();
    await locks.close();
  });
  await once(http, "listening");
  return (http.address() as AddressInfo).port;
}

/** Starts a proxy whose connections stay open but forward only their first `maxBytes`. Resolves with its port. */
async function startStallingProxy(port: number, maxBytes: number): Promise<number> {
  const proxy = createServer((client) => {
    const server = connect(port, host);
    let received = 0;
    client.on("data", (chunk: Buffer) => {
      if (received < maxBytes) server.write(chunk.subarray(0, maxBytes - received));
      received += chunk.length;
    });
    client.on("error", () => {});
    server.on("error", () => client.destroy()).pipe(client);
  });
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, host), "listening");
  return (proxy.address() as AddressInfo).port;
}

test.for(backends.filter(([name]) => isSelected(name)))(
  "on %s, a stalled upload resumes on a second instance",
  async ([, open]) => {
    const backend = await open();
    onTestFinished(() => backend.stop());
    const directory = mkdtempSync(join(tmpdir(), "dlock-tus-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const first = await startStallingProxy(await startInstance(backend.url, directory), 40_000);
    const second = await startInstance(backend.url, directory);
    const content = randomBytes(100_000);

    const stalled = new Upload(content, { endpoint: `http://${host}:${first}/files`, retryDelays: null, onError() {} });
    onTestFinished(() => stalled.abort());
    stalled.start();
    await expect.poll(() => stalled.url).toBeTruthy();
    const id = basename(stalled.url!);
    await expect.poll(() => statSync(join(directory, id)).size).toBeGreaterThan(30_000);
    // The client gives up, but the proxy hides that from the first instance, which keeps the lock.
    await stalled.abort();

    const offsets: number[] = [];
    await new Promise((onSuccess, onError) => {
      new Upload(content, {
        uploadUrl: `http://${host}:${second}/files/${id}`,
        retryDelays: null,
        onAfterResponse: (_, response) => void offsets.push(Number(response.getHeader("Upload-Offset"))),
        onSuccess,
        onError,
      }).start();
    });
    expect(offsets[0]).toBeGreaterThan(30_000);
    expect(offsets[0]).toBeLessThan(40_000);
    expect(readFileSync(join(directory, id)).equals(content)).toBe(true);
  },
);

test.runIf(isSelected("redis"))("an outage does not reveal the backend's address to the client", async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const port = await startInstance(redis.url, tmpdir(), 500);
  await redis.server.kill();
  const headers = { "Tus-Resumable": "1.0.0", "Upload-Length": "1" };
  const response = await fetch(`http://${host}:${port}/files`, { method: "POST", headers });
  expect(await response.text()).not.toContain(String(redis.port));
  expect(response.status).toBe(503);
});

test("a request that loses its lock is asked to stop", async () => {
  const locks = await createLocks(memoryProvider());
  const requestRelease = vi.fn();
  await tusLocker(locks).newLock("a").lock(signal, requestRelease);
  await locks.close();
  expect(requestRelease).toHaveBeenCalledOnce();
});

test("a wait that times out fails with the error that tus expects", async () => {
  await using locks = await createLocks(memoryProvider());
  await locks.acquire("upload:a");
  await expect(tusLocker(locks, 0).newLock("a").lock(signal, vi.fn())).rejects.toBe(ERRORS.ERR_LOCK_TIMEOUT);
});

test("a backend that does not report waiters fails the request and leaves the upload unlocked", async () => {
  await using locks = await createLocks({ ...memoryProvider(), reportsWaiters: () => false });
  await expect(tusLocker(locks).newLock("a").lock(signal, vi.fn())).rejects.toThrow("does not report the waiters");
  expect((await locks.inspect("upload:a")).holders).toEqual([]);
});
