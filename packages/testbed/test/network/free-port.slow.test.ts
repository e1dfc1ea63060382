import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";

const program = `
  import { freePort } from "@dlock/testbed";
  const ports = [];
  while (ports.length < 300) ports.push(await freePort());
  process.stdin.resume();
  process.send(ports);
  process.disconnect();
`;

/** Starts a process that lives until its input ends. Nobody listens on its ports, as while its servers restart. */
async function taker() {
  const child = spawn(process.execPath, ["--input-type=module", "-e", program], {
    cwd: import.meta.dirname,
    stdio: ["pipe", "inherit", "inherit", "ipc"],
  });
  onTestFinished(() => void child.kill());
  const [ports] = (await Promise.race([once(child, "message"), once(child, "exit")])) as [number[]];
  expect(ports).toHaveLength(300);
  return { child, ports };
}

test("processes that live at the same time never get the same port, and their ports do not keep them alive", async () => {
  const takers = await Promise.all([taker(), taker()]);
  expect(new Set(takers.flatMap(({ ports }) => ports)).size).toBe(600);
  for (const { child } of takers) {
    child.stdin!.end();
    expect(await once(child, "exit")).toEqual([0, null]);
  }
});
