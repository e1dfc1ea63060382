import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect } from "vitest";

const program = fileURLToPath(new URL("child/forgetful.mjs", import.meta.url));

/** Expects a program that never calls `close()` to exit promptly, whether or not it still holds a lock. */
export async function exitsWithoutClose(...urls: readonly string[]): Promise<void> {
  const endings = urls.flatMap((url) =>
    ["is idle", "holds"].map(async (end) => {
      const { stdout } = await promisify(execFile)(process.execPath, [program, url, end], { timeout: 200_000 });
      expect(Number(stdout), `ms until the exit of a process that ${end} on ${url}`).toBeLessThan(1_000);
    }),
  );
  await Promise.all(endings);
}
