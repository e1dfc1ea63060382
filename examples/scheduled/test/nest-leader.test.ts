import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assertFasterThan, took, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";

function start(url: string) {
  const env = { ...process.env, DLOCK_URL: url };
  const child = fork(new URL("../dist/nest-leader.js", import.meta.url), { env, silent: true });
  onTestFinished(() => void child.kill("SIGKILL"));
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (text) => (output += text));
  return {
    printed: (text: string) => until(() => output.includes(text)),
    async stop() {
      const closed = once(child, "close");
      child.kill("SIGTERM");
      // The default grace is 20 seconds.
      assertFasterThan(await took(closed), 5_000);
      expect(await closed, output).toEqual([null, "SIGTERM"]);
    },
  };
}

test("a leader and a candidate in NestJS stop at once, and another instance takes over", async () => {
  const folder = mkdtempSync(join(tmpdir(), "dlock-leader-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const url = `sqlite:${join(folder, "locks.db")}`;
  const first = start(url);
  await Promise.all([first.printed("is the leader"), first.printed("is ready")]);
  const [candidate, successor] = [start(url), start(url)];
  await Promise.all([candidate.printed("is ready"), successor.printed("is ready")]);
  await candidate.stop();
  await first.stop();
  // The lease of a leader that did not resign would last 15 seconds.
  assertFasterThan(await took(successor.printed("is the leader")), 5_000);
  await successor.stop();
});
