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
  const runNext = async (): Promise<void> => {
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
      const child = fork(process.argv[1] ?? "", [...args, "--backend", name]);
      const [code] = await once(child, "exit");
      if (code !== 0) failed.push(name);
    }
  };
  await Promise.all(Array.from({ length: Math.min(count, names.length) }, runNext));
  return failed;
}
