import { fork } from "node:child_process";
import { once } from "node:events";

/**
 * Runs this program once for each backend, `count` at the same time, each in a process of its own: so no backend is slowed down while
 * another one evaluates its results. Resolves with the backends that gave no result.
 */
export async function runInParallel(
  names: readonly string[],
  count: number,
  args: readonly string[],
): Promise<readonly string[]> {
  const waiting = [...names];
  const failed: string[] = [];
  const runNext = async (_: unknown, lane: number): Promise<void> => {
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
      // By this number the testbed gives each lane ports of its own, so that a server that is restarted finds its port free.
      const env = { ...process.env, VITEST_POOL_ID: String(lane) };
      const child = fork(process.argv[1] ?? "", [...args, "--backend", name], { env });
      const [code] = await once(child, "exit");
      if (code !== 0) failed.push(name);
    }
  };
  await Promise.all(Array.from({ length: Math.min(count, names.length) }, runNext));
  return failed;
}
