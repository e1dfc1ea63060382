import { expect, test } from "vitest";
import { runProgram } from "../../support.js";

const prelude = `
  import { AsyncLocalStorage } from "node:async_hooks";
  import { setTimeout as sleep } from "node:timers/promises";
  import { setFlagsFromString } from "node:v8";
  import { runInNewContext } from "node:vm";
  import { createLocks } from "@dlock/core";
  import { memoryProvider } from "@dlock/core/memory";
  setFlagsFromString("--expose-gc");
  async function collectUntil(isDone) {
    for (let round = 0; round < 100 && !isDone(); round++) await sleep(100).then(() => runInNewContext("gc")());
  }
`;

test("a dropped lock causes a warning and stays held, unlike one that is kept, released or not renewed", async () => {
  const output = await runProgram(`${prelude}
    const keys = [];
    const warning = ({ code, key }) => code === "DROPPED_LOCK" && keys.push(key);
    const locks = await createLocks("memory:", { ttl: 9_000, on: { warning } });
    const kept = await locks.acquire("kept");
    await (async () => {
      await locks.acquire("unrenewed", { autoRenew: false });
      const first = await locks.acquire("awaited");
      await Promise.all([locks.acquire("awaited"), sleep(5).then(() => first.release())]);
      await locks.acquireAll(["set"]);
      await locks.tryAcquire("tried");
      await locks.withLock("nested", () => locks.acquire("nested", { reentrant: true }));
    })();
    await locks.withLock("task", async () => {
      await locks.withLock("task", { reentrant: true }, () => sleep(3_500));
      await collectUntil(() => keys.length >= 4);
    });
    console.log(keys.sort().join(), await locks.tryAcquire("tried"), await kept.release());
  `);
  expect(output).toBe("awaited,nested,set,tried undefined true\n");
});

test("locks that are held until the exit, by a task or as the warning advises, cause no warning", async () => {
  const output = await runProgram(`${prelude}
    import { withLocks, withPermits } from "@dlock/core/recipes";
    const keys = [];
    const warning = ({ code, key }) => code === "DROPPED_LOCK" && keys.push(key);
    const locks = await createLocks("memory:", { ttl: 9_000, on: { warning } });
    const never = () => new Promise(() => {});
    void locks.withLock("task", never);
    void withLocks(locks, ["a", "b"], never);
    void withPermits(locks, "permits", { limit: 3, permits: 2 }, never);
    export const exported = await locks.acquire("exported");
    globalThis.lock = await locks.acquire("global");
    await sleep(500);
    void locks.acquire("dropped");
    void collectUntil(() => keys.includes("dropped")).then(() => console.log(keys.join()));
  `);
  expect(output).toBe("dropped\n");
});

test.each([
  ["confirmed", ""],
  ["on an adapter without forget", "claim.forget = undefined;"],
  ["refused", "claim.renew = async () => false;"],
])("a cooldown that is %s keeps neither the context nor the signal of its caller", async (_, fault) => {
  const output = await runProgram(`${prelude}
    const memory = memoryProvider();
    const locks = await createLocks({ ...memory, claim(request) {
      const claim = memory.claim(request);
      ${fault}
      return claim;
    } });
    // The timers that all calls share begin here.
    await locks.withLock("first", (lock) => lock.expireIn(3_600_000));
    const requests = new AsyncLocalStorage();
    const references = await (async () => {
      const [context, { signal }] = [{}, new AbortController()];
      await requests.run(context, () => locks.withLock("k", { signal }, (lock) => lock.expireIn(3_600_000)));
      return [new WeakRef(context), new WeakRef(signal)];
    })();
    await locks.withLock("last", () => {});
    await collectUntil(() => references.every((reference) => !reference.deref()));
    console.log(references.map((reference) => typeof reference.deref()).join());
    await locks.close();
  `);
  expect(output).toBe("undefined,undefined\n");
});

test("waiters that have timed out behind patient ones are freed", async () => {
  const output = await runProgram(`${prelude}
    const memory = memoryProvider();
    const locks = await createLocks({ ...memory, guarantees: { ...memory.guarantees, order: "none" } });
    export const lock = await locks.acquire("k");
    for (let count = 0; count < 200; count++) locks.acquire("k", { waitTimeout: Infinity });
    const timeOut = () => locks.acquire("k", { waitTimeout: 20 }).catch((error) => new WeakRef(error));
    const errors = await Promise.all(Array.from({ length: 2_000 }, timeOut));
    const isFreed = () => errors.filter((error) => error.deref()).length <= 200;
    await collectUntil(isFreed);
    console.log(isFreed());
    process.exit();
  `);
  expect(output).toBe("true\n");
});
