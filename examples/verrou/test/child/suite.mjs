// Runs verrou's own store suite, which needs the Japa test runner, on the backend at DLOCK_URL.
import { createLocks } from "@dlock/core";
import { assert } from "@japa/assert";
import { configure, processCLIArgs, run, test } from "@japa/runner";
import { registerStoreTestSuite } from "@verrou/core/test_suite";
import { DlockStore } from "../../src/store.ts";

const locks = await createLocks(process.env.DLOCK_URL, { connect: true });

function register(group) {
  // The suite reuses its keys and leaves them locked.
  let prefix;
  group.each.setup(() => {
    prefix = `${crypto.randomUUID()}:`;
  });
  registerStoreTestSuite({ test, createStore: () => new DlockStore(locks.prefixed(prefix)) });
}

processCLIArgs([]);
configure({
  files: () => [new URL(import.meta.url)],
  importer: () => test.group("DlockStore", register),
  plugins: [assert()],
  timeout: 30_000,
});
await run();
await locks.close();
