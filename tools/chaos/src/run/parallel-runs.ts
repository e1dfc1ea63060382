import { fork } from "node:child_process";
import { once } from "node:events";

/**
 * Runs this program once per setup, at most `count` at a time. Each setup gets its own process, so that checking the
 * history of one does not stall the others. Resolves with the setups that exited without a result.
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
