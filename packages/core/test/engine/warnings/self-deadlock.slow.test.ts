import { expect, test } from "vitest";
import { runProgram } from "../../support.js";

// A test runner always has something pending, so only a separate process can be idle.
const prelude = `
  import "node:process"; // This opens stdin, as the adapters do.
  import { setTimeout as sleep } from "node:timers/promises";
  import { createLocks } from "@dlock/core";
  import { memoryProvider } from "@dlock/core/memory";
  const provider = memoryProvider();
  const warning = ({ code, severity, message }) => {
    console.log(code, severity, message);
    process.exit();
  };
  const locks = await createLocks(provider, { on: { warning } });`;

test.each(["locks", "(await createLocks(provider))"])(
  "a script that forgets to release a lock of %s is told",
  async (holder) => {
    const output = await runProgram(
      `${prelude} await ${holder}.acquire("k", { owner: "importer" }); await locks.acquire("k");`,
    );
    expect(output).toMatch(/^SELF_DEADLOCK critical .*"importer" .*: is a release\(\) missing/);
  },
);

test.each([
  ["a timer", "await sleep(1_500)"],
  [
    "another process's lock",
    `await provider.claim({ key: "other", id: "1", owner: "other", ttl: 1_500, mode: "exclusive", limit: 1 }).tryAcquire(Infinity);
     await locks.withLock("other", () => {})`,
  ],
  [
    "several locks of other processes, each only briefly",
    `for (const key of "abcdefgh") {
       await provider.claim({ key, id: key, owner: "other", ttl: 300, mode: "exclusive", limit: 1 }).tryAcquire(Infinity);
       await locks.withLock(key, () => {});
     }`,
  ],
  [
    "a slow backend",
    `const claim = (request) => {
       const inner = provider.claim(request);
       const send = inner.tryAcquire.bind(inner);
       return Object.assign(inner, { tryAcquire: (deadline) => sleep(300, deadline, { ref: false }).then(send) });
     };
     const slow = await createLocks({ ...provider, claim });
     for (const key of "abcdefgh") await slow.withLock(key, () => {})`,
  ],
  [
    "a timer in a runtime without CPU statistics",
    `process.cpuUsage = () => { throw new Error("not implemented"); }; await sleep(1_500)`,
  ],
])("a holder that waits for %s causes no warning", async (_, work) => {
  const program = `${prelude}
    const lock = await locks.acquire("k");
    const next = locks.withLock("k", () => console.log("done"));
    ${work};
    await lock.release();
    await next;`;
  expect(await runProgram(program)).toBe("done\n");
});
