import { createLocks, LockBackendError, type LockProvider, type Locks } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { migrate, observe, prefix, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { createTicket, extendTicket, releaseTicket, resumeTicket } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

const minute = { ttl: 60_000 };
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const isHeld = async (locks: Locks, key: string) => (await locks.inspect(key)).holders.length > 0;

/** Executes every transfer, and loses the replies for which `isLost` returns true. */
function losingReplies(
  provider: LockProvider,
  isLost: (transfer: { toTicket?: string | undefined }) => boolean,
): LockProvider {
  return {
    ...provider,
    claim(request) {
      const claim = provider.claim(request);
      const send = claim.transfer!;
      const value: Claim["transfer"] = async (transfer, deadline) => {
        const token = await send(transfer, deadline);
        if (isLost(transfer)) throw new LockBackendError("the reply was lost", { retryable: true });
        return token;
      };
      return Object.defineProperty(claim, "transfer", { value });
    },
  };
}

test("a ticket is safe in JSON and URLs whatever its key is, and outlives the ttl of its lock", async () => {
  await using locks = await createLocks("memory:", { ttl: 1_000 });
  const key = 'a "quoted" ключ/?&.\n';
  const ticket = await createTicket(await locks.acquire(key), minute);
  expect(encodeURIComponent(ticket)).toBe(ticket);
  await sleep(59_000);
  await using lock = await resumeTicket(locks, ticket, { ttl: 2_000, owner: "worker" });
  await sleep(10_000);
  expect(lock).toMatchObject({ key, ttl: 2_000 });
  expect((await locks.inspect(key)).holders).toMatchObject([{ owner: "worker", fencingToken: lock!.fencingToken }]);
});

test("withLock leaves the lock held if its task created a ticket", async () => {
  await using locks = await createLocks("memory:");
  const events: unknown[] = [];
  locks.on("released", ({ expiresIn }) => events.push(expiresIn));
  const ticket = await locks.withLock("k", (lock) => createTicket(lock, minute));
  expect(events).toEqual([60_000]);
  expect(await isHeld(locks, "k")).toBe(true);
  expect(await releaseTicket(locks, ticket)).toBe(true);
  expect(await isHeld(locks, "k")).toBe(false);
});

test("the lock object is unusable after its ticket was created", async () => {
  await using locks = await createLocks("memory:");
  const lock = await locks.acquire("k");
  const creating = createTicket(lock, minute);
  expect(lock.certainFor()).toBe(0);
  await expect(createTicket(lock, minute)).rejects.toMatchObject({ code: "LOCK_LOST" });
  await expect(lock.extend()).rejects.toMatchObject({ code: "LOCK_LOST" });
  await creating;
});

test("a ticket works through prefixes, routes and observers, and does not lead out of a prefix", async () => {
  const provider = observe(route({ routes: { "app:*": prefix(memoryProvider(), "deep:") } }), () => {});
  await using locks = await createLocks(provider, { prefix: "app:" });
  const ticket = await createTicket(await locks.prefixed("a:").acquire("k"), minute);
  await expect(resumeTicket(locks.prefixed("b:"), ticket)).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    field: "ticket",
  });
  expect(await extendTicket(locks.prefixed("a:"), ticket, minute)).toBe(true);
  expect(await resumeTicket(locks, ticket)).toMatchObject({ key: "app:a:k" });
});

test("the ticket of another backend leaves a ticket for the same key alone", async () => {
  await using here = await createLocks("memory:");
  await using there = await createLocks("memory:");
  const own = await createTicket(await here.acquire("k"), minute);
  const foreign = await createTicket(await there.acquire("k"), minute);
  expect(await resumeTicket(here, foreign)).toBeUndefined();
  expect(await releaseTicket(here, own)).toBe(true);
});

test("a malformed ticket is a LockConfigError that does not show the ticket", async () => {
  await using locks = await createLocks("memory:");
  const ticket = await createTicket(await locks.acquire("key"), minute);
  const id = ticket.slice(-32);
  for (const bad of [
    undefined,
    7,
    "",
    { ticket },
    [ticket],
    ` ${ticket}`,
    ticket.slice(0, -1),
    `${ticket}\n`,
    `dlock-ticket1._w.${id}`,
  ]) {
    const error: unknown = await resumeTicket(locks, bad as string).catch((error: unknown) => error);
    expect(error).toMatchObject({ code: "LOCK_CONFIG", field: "ticket" });
    expect(String(error)).toContain("malformed");
    expect(JSON.stringify(error) + String(error)).not.toContain(id.slice(0, 16));
  }
});

test.for([
  ["a shared lock", () => memoryProvider(), { mode: "shared" }],
  ["a permit", () => memoryProvider(), { limit: 2 }],
  ["a lock on a quorum", () => quorum([memoryProvider(), memoryProvider(), memoryProvider()]), {}],
  [
    "a lock in a migration",
    () => migrate({ from: memoryProvider(), to: memoryProvider(), names: { from: "a", to: "b" } }),
    {},
  ],
] as const)("%s is refused, and stays held", async ([, provider, options]) => {
  await using locks = await createLocks(provider());
  const lock = await locks.acquire("k", options);
  await expect(createTicket(lock, minute)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  await lock.extend();
});

test("a re-entered lock and a bad ttl are refused, and the lock stays held", async () => {
  await using locks = await createLocks("memory:");
  await locks.withLock("k", async (outer) => {
    await locks.withLock("k", { reentrant: true }, async (inner) => {
      for (const lock of [outer, inner]) await expect(createTicket(lock, minute)).rejects.toThrow(/re-entered/);
    });
    for (const options of [undefined, 5_000, {}, { ttl: Infinity }]) {
      await expect(createTicket(outer, options as never)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    }
    await outer.extend();
  });
});

test("a force-released lock gives no ticket, and a force-released ticket cannot be resumed", async () => {
  const provider = memoryProvider();
  await using locks = await createLocks(provider);
  const lock = await locks.acquire("k");
  await provider.revoke!("k", lock.fencingToken);
  await expect(createTicket(lock, minute)).rejects.toMatchObject({ code: "LOCK_LOST" });
  const ticket = await createTicket(await locks.acquire("k"), minute);
  await locks.forceRelease("k", { any: true, grace: 0 });
  expect(await resumeTicket(locks, ticket)).toBeUndefined();
});

test("one lost reply costs neither the ticket nor the resumed lock", async () => {
  let replies = 0;
  await using locks = await createLocks(losingReplies(memoryProvider(), () => ++replies % 2 === 1));
  const ticket = await createTicket(await locks.acquire("k"), minute);
  expect(await resumeTicket(locks, ticket)).toBeDefined();
  expect(replies).toBe(4);
});

test("if no reply confirms a ticket, the call rejects and the lock is released", async () => {
  await using locks = await createLocks(losingReplies(memoryProvider(), ({ toTicket }) => toTicket !== undefined));
  await expect(createTicket(await locks.acquire("k"), minute)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  await sleep(100);
  expect(await isHeld(locks, "k")).toBe(false);
});

test("an unconfirmed ticket is discarded after an outage that outlasts several backend timeouts", async () => {
  const provider = memoryProvider();
  let state: "up" | "losing the reply" | "down" = "losing the reply";
  await using locks = await createLocks({
    ...provider,
    claim(request) {
      const claim = provider.claim(request);
      const send = claim.transfer!;
      const value: Claim["transfer"] = async (transfer, deadline) => {
        if (state === "up") return send(transfer, deadline);
        if (state === "losing the reply") await send(transfer, deadline);
        state = "down";
        throw new LockBackendError("the connection was lost", { retryable: true });
      };
      return Object.defineProperty(claim, "transfer", { value });
    },
  });
  const lock = await locks.acquire("k", { backendTimeout: 1_000 });
  await expect(createTicket(lock, { ttl: 3_600_000 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  await sleep(10_000);
  expect(await isHeld(locks, "k")).toBe(true);
  state = "up";
  await sleep(3_000);
  expect(await isHeld(locks, "k")).toBe(false);
});

test("a lock that a nested call keeps with expireIn cannot become a ticket", async () => {
  await using locks = await createLocks("memory:");
  await locks.withLock("k", async (outer) => {
    await locks.withLock("k", { reentrant: true }, (inner) => inner.expireIn(60_000));
    await expect(createTicket(outer, { ttl: 1_000 })).rejects.toThrow(/re-entered/);
  });
});

test("if no reply confirms a resumption, the call rejects and leaves no holder", async () => {
  await using locks = await createLocks(losingReplies(memoryProvider(), ({ toTicket }) => toTicket === undefined));
  const ticket = await createTicket(await locks.acquire("k"), minute);
  await expect(resumeTicket(locks, ticket)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  await sleep(100);
  expect(await isHeld(locks, "k")).toBe(false);
});

test("1,000 tickets, each resumed by two competing clients, have one winner each", async () => {
  const provider = memoryProvider();
  await using first = await createLocks(provider);
  await using second = await createLocks(provider);
  let lock = await first.acquire("k");
  for (let round = 0; round < 1_000; round++) {
    const ticket = await createTicket(lock, minute);
    const workers = round % 2 === 0 ? [first, second] : [second, first];
    const winners = (await Promise.all(workers.map((locks) => resumeTicket(locks, ticket)))).filter(Boolean);
    expect(winners).toHaveLength(1);
    expect(winners[0]!.fencingToken).toBeGreaterThan(lock.fencingToken);
    lock = winners[0]!;
  }
});

test("an object that dlock did not return is refused in place of the lock or the locks", async () => {
  await using locks = await createLocks("memory:");
  const ticket = await createTicket(await locks.acquire("k"), minute);
  await expect(createTicket({ key: "k" } as never, minute)).rejects.toMatchObject({ field: "lock" });
  await expect(resumeTicket({} as never, ticket)).rejects.toMatchObject({ field: "locks" });
  await expect(extendTicket(locks, ticket, undefined as never)).rejects.toThrow("{ ttl }, in milliseconds");
});
