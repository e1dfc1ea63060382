import {
  createLocks,
  LockConfigError,
  type LockProvider,
  type LocksOptions,
  locksFrom,
  missingFeatures,
} from "@dlock/core";
import { migrate, observe, prefix, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";

const limited = (): LockProvider => quorum([memoryProvider(), memoryProvider(), memoryProvider()]);
const routed = (): LockProvider => route({ default: limited(), routes: { "a:*": memoryProvider() } });

test("the error names the feature, the backend and those that have it", async () => {
  await expect(
    createLocks("postgres://app:secret@127.0.0.1:1/app?strategy=advisory", { uses: ["readers", "tickets"] }),
  ).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    field: "uses",
    message:
      'This application uses "tickets", which it cannot get from postgres://127.0.0.1:1/app (strategy: advisory). Use one of these, with its default options: redis, redis+sentinel, redis+cluster, postgres (version), mysql (version), mongodb, sqlite.',
  });
});

test("a provider is refused before it connects", async () => {
  const provider = Object.assign(limited(), { connect: vi.fn<() => Promise<void>>() });
  await expect(createLocks(provider, { uses: ["downgrade"], connect: true })).rejects.toThrow('"downgrade"');
  expect(() => locksFrom(provider, { uses: ["downgrade"] })).toThrow('"downgrade"');
  expect(provider.connect).not.toHaveBeenCalled();
});

test("routes lack only what all their backends lack", () => {
  const moving = migrate({ from: memoryProvider(), to: memoryProvider(), names: { from: "a", to: "b" } });
  const withoutDefault = route({ routes: { "a:*": limited(), "b:*": moving } });
  expect(missingFeatures(observe(prefix(withoutDefault, "x:"), () => {}))).toEqual(["tickets"]);
  expect(missingFeatures(routed())).toEqual([]);
});

test("nothing is refused where the answer is not known", () => {
  const claim = (): never => {
    throw new LockConfigError("key", "0", "a UUID");
  };
  expect(missingFeatures({ guarantees: limited().guarantees, claim })).toEqual([]);
  expect(missingFeatures({ ...routed() })).toEqual([]);
  expect(missingFeatures(migrate({ from: routed(), to: routed(), names: { from: "a", to: "b" } }))).toEqual([]);
});

test("without the option, the provider gets no claim", async () => {
  const provider = memoryProvider();
  const claim = vi.spyOn(provider, "claim");
  await locksFrom(provider).close();
  expect(claim).not.toHaveBeenCalled();
});

test.for([{ uses: "tickets" }, { uses: ["ticket"] }])(
  "%j is refused with the names of the features",
  async (options) => {
    await expect(createLocks("memory:", options as unknown as LocksOptions)).rejects.toThrow(/readers.*wantedSignal/);
  },
);

test.for(["memory:", "redis://127.0.0.1:1"])("uses is no option of the entry %s", async (url) => {
  await expect(createLocks({ url, uses: ["tickets"] })).rejects.toThrow("second argument");
});

test("an unmet requirement says when only some of the routes miss it", () => {
  expect(() => locksFrom(routed(), { require: { order: "fifo" } })).toThrow("one of the routed backends may serve");
});
