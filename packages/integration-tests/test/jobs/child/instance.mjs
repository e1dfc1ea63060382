// An instance of a service that runs the calls which its parent sends, and replies with each outcome.
import { createLocks } from "@dlock/core";
import { once, runNow } from "@dlock/core/recipes";

const warnings = [];
const locks = await createLocks(process.env.DLOCK_URL, { on: { warning: (warning) => warnings.push(warning) } });

let finish = () => {};
const tasks = {
  succeeds: () => "ran",
  fails: () => Promise.reject(new Error("boom")),
  waits() {
    process.send({ began: true });
    return new Promise((resolve) => (finish = () => resolve("ran")));
  },
};

function heapUsed() {
  globalThis.gc();
  globalThis.gc();
  return process.memoryUsage().heapUsed;
}

const calls = {
  connect: ({ key }) => locks.withLock(key, () => "connected"),
  once: async ({ key, options, task }) => (await once(locks, key, options, tasks[task]))?.result ?? "skipped",
  runNow: ({ key, task }) => runNow(locks, key, tasks[task]),
  finish: async () => finish(),
  warnings: async () => warnings.splice(0).map(({ code, message }) => `${code}: ${message}`),
  async bytesPerCall({ key, options }) {
    const before = heapUsed();
    for (let batch = 0; batch < 10; batch++) {
      const keys = Array.from({ length: 20 }, (_, index) => `${key}:${batch}:${index}`);
      await Promise.all(keys.map((each) => once(locks, each, options, () => {})));
    }
    return (heapUsed() - before) / 200;
  },
};

process.on("message", ({ id, call, ...args }) => {
  calls[call](args).then(
    (outcome) => process.send({ id, outcome }),
    (error) => process.send({ id, outcome: `${error.code ?? "error"}: ${error.message}` }),
  );
});
process.on("disconnect", () => process.exit());
