import { createServer } from "node:net";
import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import { startRedis, type StartedRedis } from "@dlock/testbed";
import { onTestFinished, vi } from "vitest";

/** Starts a server for one test. */
export async function start(
  config: Parameters<typeof startRedis>[0] = {},
  options: Parameters<typeof startRedis>[1] = {},
): Promise<StartedRedis> {
  const redis = await startRedis({ appendonly: "no", ...config }, options);
  onTestFinished(() => redis.stop());
  return redis;
}

export async function locksAt(where: string | LockProvider, options = {}): Promise<Locks> {
  const locks = await createLocks(where, options);
  onTestFinished(() => locks.close({ grace: 0 }));
  return locks;
}

/** Resolves with the number of locks that are waited for. */
export const waitedFor = (redis: StartedRedis) => async (): Promise<number> =>
  (await redis.client.keys("{*}?dlock:queue:*")).length;

/** Listens on the port of a stopped server, and closes every connection. */
export async function countConnectionAttempts({ port }: { readonly port: number }) {
  const seen = { count: 0 };
  const nobody = createServer((socket) => {
    seen.count++;
    socket.on("error", () => {}).destroy();
  });
  await new Promise<void>((resolve, reject) => nobody.once("error", reject).listen(port, "127.0.0.1", resolve));
  return { seen, leave: () => new Promise<void>((resolve) => nobody.close(() => resolve())) };
}

/** Resolves with the number of scripts that the server runs during `work`. */
export async function scriptsIn(redis: StartedRedis, work: () => Promise<unknown>): Promise<number> {
  const counts = await redis.countCommands(work);
  return (counts["eval"] ?? 0) + (counts["evalsha"] ?? 0);
}

/** Returns a function that moves the monotonic clock of this process ahead, until the test ends. The test needs a server of its own. */
export function timeSkipper(): (ms: number) => void {
  const now = performance.now.bind(performance);
  let skipped = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + skipped);
  onTestFinished(() => clock.mockRestore());
  return (ms) => void (skipped += ms);
}
