import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { isSelected, startMariadb, startMongoDB, startPostgres, startRedis, startZooKeeper } from "@dlock/testbed";
import { assertFasterThan } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";

const program = fileURLToPath(new URL("child/closing.mjs", import.meta.url));
const strategies = ["?strategy=version", "?strategy=advisory", "?strategy=for-update"];

/** Starts a process that holds locks. The returned function makes it close them, and resolves when it exits. */
async function startHolder(url: string, activity: string) {
  const child = spawn(process.execPath, [program, url, activity], { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const exited = once(child, "exit");
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe("ready");
  return async (): Promise<{ exitMs: number; warnings: string[] }> => {
    child.stdin.end();
    expect(await exited).toEqual([0, null]);
    return JSON.parse(String((await lines.next()).value));
  };
}

describe.for([
  ["redis", startRedis, [""]],
  ["postgres", startPostgres, strategies],
  ["mariadb", startMariadb, strategies],
  ["mongodb", startMongoDB, [""]],
  ["zookeeper", startZooKeeper, ["/closing"]],
] as const)("on %s", ([backend, start, suffixes]) => {
  test.runIf(isSelected(backend)).for(["pause", "kill"] as const)(
    "a process exits at the time limit of close after a %s of the server",
    async (fault) => {
      const service = await start();
      onTestFinished(() => service.stop());
      const closers = [];
      for (const suffix of suffixes) {
        for (const activity of ["idle", "busy"]) closers.push(await startHolder(service.url + suffix, activity));
      }
      await service.server[fault]();
      for (const { exitMs, warnings } of await Promise.all(closers.map((close) => close()))) {
        // The timeouts that could keep the process alive are two seconds or longer.
        assertFasterThan(exitMs, 2_000);
        // The locks of a session end with a killed server.
        if (fault === "pause") expect(warnings).toContain("NOT_RELEASED");
      }
    },
  );
});
