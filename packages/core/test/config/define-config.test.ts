// The compiler runs most of these tests: `tsc` fails on a `@ts-expect-error` whose next line compiles.
import { type BackendEntry, type BackendOptions, createLocks, defineConfig } from "@dlock/core";
import { expect, expectTypeOf, test } from "vitest";

const url: string = "postgres://localhost/app";

test("createLocks opens what defineConfig returns", async () => {
  const config = defineConfig({
    backends: { one: "memory:", many: { quorum: ["memory:", "memory:", { url: "memory:" }], memberTimeout: 500 } },
    default: "one",
    routes: { "order:*": "many" },
  });
  const locks = await createLocks(config);
  expect(await locks.withLock("order:1", () => "done")).toBe("done");
  await locks.close();
});

test("defineConfig accepts the options of each backend, and rejects misspelled names and values", () => {
  expectTypeOf<BackendOptions["strategy"]>().toEqualTypeOf<"version" | "for-update" | "advisory" | undefined>();
  defineConfig({ url, strategy: "advisory", password: async () => "token", require: { fencing: "always" } });
  defineConfig({ url: "redis://host", replicas: 1, driver: "node-redis", tls: { ca: "…" } });
  defineConfig({ url: "zookeeper://host", sessionTimeout: 4_000 });
  defineConfig({ url: "mongodb://host/app", collection: "locks" });
  const ownOptions = { region: "north" };
  defineConfig({ url: "other://host", adapter: "other-adapter", ...ownOptions });

  // @ts-expect-error The value is misspelled.
  defineConfig({ url, strategy: "advisry" });
  // @ts-expect-error The name is misspelled.
  defineConfig({ url, stratgy: "advisory" });
  // @ts-expect-error The value is not a number.
  defineConfig({ url, connections: "4" });
  // @ts-expect-error This is an option of `createLocks`, not of a backend.
  defineConfig({ url, ttl: 1_000 });
  // @ts-expect-error Named backends are checked.
  defineConfig({ backends: { main: { url, strategy: "advisry" } } });
  // @ts-expect-error The members of a quorum are checked.
  defineConfig({ quorum: ["a", "b", { url, stratgy: "advisory" }] });
  // @ts-expect-error Both sides of a migration are checked.
  defineConfig({ migrate: { from: "a", to: { url, order: "lifo" } } });
  // @ts-expect-error The fields of the configuration are checked.
  defineConfig({ backends: { main: url }, route: {} });
});

test("an entry outside defineConfig still takes any option with any value", () => {
  expectTypeOf<{ url: string; strategy: string; replicas: unknown; tls: null; other: 1 }>().toExtend<BackendEntry>();
  expectTypeOf<{ url: string; [option: string]: unknown }>().toExtend<BackendEntry>();
});
