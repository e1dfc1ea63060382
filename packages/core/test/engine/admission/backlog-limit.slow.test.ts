import { execFile } from "node:child_process";
import { totalmem } from "node:os";
import { promisify } from "node:util";
import { expect, test } from "vitest";

/** Calls a silent backend, `perTurn` times in each turn of the event loop, until a call is refused. */
const program = `
  import { setTimeout as sleep } from "node:timers/promises";
  import { createLocks } from "@dlock/core";
  import { memoryProvider } from "@dlock/core/memory";
  const { calls, perTurn, payloadKb } = JSON.parse(process.argv[1]);
  const never = () => new Promise(() => {});
  const claim = () => ({ tryAcquire: never, renew: never, release: never });
  const options = { backendTimeout: 600_000, on: { warning() {} } };
  const locks = await createLocks({ guarantees: memoryProvider().guarantees, claim }, options);
  let refusal;
  for (let count = 1; count <= calls && refusal === undefined; count++) {
    const payload = Array(payloadKb * 128).fill(0.5);
    locks.withLock("key:" + count, () => payload).catch((error) => void (refusal ??= error));
    if (count % perTurn === 0) await sleep(5);
  }
  const other = await (await createLocks(memoryProvider())).withLock("key", () => "granted");
  console.log(JSON.stringify({ refusal, other }));
  process.exit();`;

const percentFor128Mb = (100 * 2 ** 27) / Math.min(totalmem(), process.constrainedMemory() || Infinity);

async function run(flags: string, load: object) {
  const args = [...flags.split(" "), "--input-type=module", "-e", program, JSON.stringify(load)];
  return JSON.parse((await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname })).stdout);
}

test("a batch that leaves half of a small heap free is not refused", async () => {
  expect(await run("--max-old-space-size=256", { calls: 30_000, perTurn: 30_000, payloadKb: 0 })).toEqual({
    other: "granted",
  });
});

test.each([
  { calls: 100_000, perTurn: 2_000, payloadKb: 0 },
  { calls: 100_000, perTurn: 100, payloadKb: 30 },
  { calls: 100_000, perTurn: 100, payloadKb: 100, flags: "--max-old-space-size=512" },
  { calls: 100_000, perTurn: 2_000, payloadKb: 0, flags: `--max-old-space-size-percentage=${percentFor128Mb}` },
  { calls: 40_000, perTurn: 40_000, payloadKb: 0 },
])("calls are refused before the heap is full, but not those for another backend: %j", async (load) => {
  const refusal = { message: expect.stringMatching(/backlog of \d+ calls/), retryable: true, noEffect: true };
  expect(await run(load.flags ?? "--max-old-space-size=128", load)).toMatchObject({ refusal, other: "granted" });
});
