import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";
import { directory } from "../helpers/store.js";

/** Mounts a file on a file, as containers do. Returns false where this process may not. */
function mounted(file: string, place: string): boolean {
  writeFileSync(file, "");
  writeFileSync(place, "");
  try {
    execFileSync("mount", ["--bind", file, place], { stdio: "ignore" });
  } catch {
    return false;
  }
  onTestFinished(() => void execFileSync("umount", [place]));
  return true;
}

test("a file that is mounted on its own is rejected, because other processes would have different WAL files", async (context) => {
  const [outside, inside] = [directory(), directory()];
  const place = join(inside, "locks file.db");
  if (!mounted(join(outside, "locks.db"), place)) context.skip("only root may mount, and not everywhere");
  const locks = await createLocks(`sqlite:${place}`);
  onTestFinished(() => locks.close());
  await expect(locks.tryAcquire("k")).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    message: expect.stringContaining("a file in a mounted folder"),
  });
});
