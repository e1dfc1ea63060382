import { createLocks, type LockProvider, type LocksOptions, locksFrom } from "@dlock/core";
import { prefix, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { describe, expect, test, vi } from "vitest";
import { useVirtualTime } from "../virtual-time.js";

useVirtualTime();

const closable = () => Object.assign(memoryProvider(), { close: vi.fn<() => Promise<void>>(async () => {}) });

test("locksFrom returns Locks with the given defaults", async () => {
  await using locks = locksFrom(memoryProvider(), { prefix: "shop:", ttl: 5_000 });
  expect(await locks.withLock("a", ({ key, ttl }) => [key, ttl])).toEqual(["shop:a", 5_000]);
});

test.for<[string, unknown, unknown, RegExp]>([
  ["a URL", "redis://:secret@cache", {}, /^(?!.*secret).*use await createLocks/],
  ["a client", { sendCommand() {} }, {}, /redisProvider\(client\)/],
  ["connect", memoryProvider(), { connect: true }, /cannot wait/],
  ["a wrong closeProvider", memoryProvider(), { closeProvider: "yes" }, /closeProvider/],
])("locksFrom refuses %s", ([, provider, options, message]) => {
  expect(() => locksFrom(provider as LockProvider, options as LocksOptions)).toThrow(message);
});

describe.for([
  ["createLocks", createLocks],
  ["locksFrom", async (provider: LockProvider, options: LocksOptions) => locksFrom(provider, options)],
] as const)("%s", ([, create]) => {
  test.for([true, undefined])("follows closeProvider: %s, also when it refuses the backend", async (closeProvider) => {
    const [used, refused] = [closable(), closable()];
    const locks = await create(used, { closeProvider });
    await Promise.all([locks.close(), locks.close()]);
    await expect(create(refused, { closeProvider, require: { failover: "keeps" } })).rejects.toThrow("failover");
    for (const { close } of [used, refused]) expect(close).toHaveBeenCalledTimes(closeProvider ? 1 : 0);
  });

  test("closes each member of a combinator once", async () => {
    const members = [closable(), closable(), closable()] as const;
    const routed = route({ default: quorum(members), routes: { "a:*": prefix(members[0], "x:") } });
    await (await create(routed, { closeProvider: true })).close();
    for (const { close } of members) expect(close).toHaveBeenCalledOnce();
  });
});
