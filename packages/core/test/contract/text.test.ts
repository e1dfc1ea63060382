import { createLocks, LockConfigError, type LockProvider } from "@dlock/core";
import { queryOf } from "@dlock/core/adapter";
import { migrate, prefix, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { leader, once, striped } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";

/** Text that never reaches a backend, by the reason. */
const refused: readonly (readonly [string, unknown])[] = [
  ["empty", ""],
  ["no string", 7],
  ["nothing but NUL", "\0"],
  ["with NUL inside", "a\0b"],
  ["with NUL at its end", "a\0"],
  ["a high surrogate alone", "a\ud83d"],
  ["a low surrogate alone", "\udd11a"],
  ["surrogates the wrong way round", "\udd11\ud83d"],
  ["over-long", "k".repeat(1_025)],
  ["over-long in UTF-8 only", "🔑".repeat(257)],
  ["far over-long", "k".repeat(2 ** 20)],
];
const longest = ["k".repeat(1_024), "🔑".repeat(256), "é".repeat(512)];

/** Counts whatever reaches it. */
function counting(): { provider: LockProvider; calls: () => number } {
  const inner = memoryProvider();
  let calls = 0;
  const provider: LockProvider = {
    guarantees: inner.guarantees,
    claim(request) {
      calls++;
      return inner.claim(request);
    },
    inspect(key) {
      calls++;
      return (inner.inspect as NonNullable<typeof inner.inspect>)(key);
    },
  };
  return { provider, calls: () => calls };
}

async function refusal(call: () => unknown): Promise<LockConfigError> {
  const error = await (async () => call())().catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(LockConfigError);
  return error as LockConfigError;
}

describe.each(refused)("text that is %s", (_, text) => {
  const bad = text as string;

  test("is rejected by name wherever a key is expected, before anything reaches the backend", async () => {
    const { provider, calls } = counting();
    const locks = await createLocks(provider);
    const tenant = locks.prefixed("tenant:");
    for (const one of [locks, tenant]) {
      for (const call of [
        () => one.acquire(bad),
        () => one.tryAcquire(bad),
        () => one.withLock(bad, () => {}),
        () => one.tryWithLock(bad, () => {}),
        () => one.inspect(bad),
        () => once(one, bad, { ttl: 1_000, atLeast: 0 }, () => {}),
        () => striped(one, "hot", 4).withLock(bad, () => {}),
      ]) {
        const error = await refusal(call);
        expect(error.field).toBe("key");
        expect(error.message).toMatch(/expected a non-empty, well-formed string without NUL of at most 1024 bytes/);
      }
      expect(await refusal(() => one.acquireAll(["a", bad, "z"]))).toBeInstanceOf(LockConfigError);
      expect((await refusal(() => leader(one, bad))).field).toBe("name");
      expect((await refusal(() => striped(one, bad, 4))).field).toBe("name");
    }
    expect(calls()).toBe(0);
  });

  test("is refused as a label and as a prefix, by name, before anything reaches the backend", async () => {
    const { provider, calls } = counting();
    const locks = await createLocks(provider);
    for (const call of [
      () => createLocks(provider, { owner: bad }),
      () => locks.acquire("k", { owner: bad }),
      () => locks.tryAcquire("k", { owner: bad }),
      () => locks.acquireAll(["k", "l"], { owner: bad }),
      () => once(locks, "k", { ttl: 1_000, atLeast: 0, owner: bad }, () => {}),
      () => leader(locks, "k", { owner: bad }),
    ]) {
      expect((await refusal(call)).field).toBe("owner");
    }
    for (const call of [
      () => locks.prefixed(bad),
      () => locks.prefixed("a:").prefixed(bad),
      () => prefix(provider, bad),
    ]) {
      expect((await refusal(call)).field).toBe("prefix");
    }
    if (bad !== "") expect((await refusal(() => createLocks(provider, { prefix: bad }))).field).toBe("prefix");
    expect(calls()).toBe(0);
  });

  test("is rejected by a provider that is used without createLocks, and by combinators", async () => {
    const [one, two, three] = [memoryProvider(), memoryProvider(), memoryProvider()];
    const request = { id: "1", ttl: 1_000, mode: "exclusive", limit: 1, join: false } as const;
    for (const provider of [
      one,
      prefix(one, "p:"),
      quorum([one, two, three]),
      migrate({ from: one, to: two, names: { from: "a", to: "b" } }),
      route({ routes: {}, default: one }),
    ]) {
      expect((await refusal(() => provider.claim({ ...request, key: bad, owner: "o" }))).field).toBe("key");
      expect((await refusal(() => provider.claim({ ...request, key: "k", owner: bad }))).field).toBe("owner");
      expect((await refusal(() => provider.inspect?.(bad))).field).toBe("key");
      expect((await refusal(() => provider.forceRelease?.(bad))).field).toBe("key");
    }
    if (typeof bad === "string") {
      expect((await refusal(() => route({ routes: { [bad]: one } }))).field).toBe("routes");
    }
  });
});

test("text of exactly 1 024 bytes works everywhere, in whatever characters", async () => {
  const locks = await createLocks("memory:");
  for (const text of longest) {
    const lock = await locks.acquire(text, { owner: text });
    expect(await locks.inspect(text)).toMatchObject({ key: text, holders: [{ owner: text }] });
    expect(await lock.release()).toBe(true);
  }
});

test("the error advises a hash only for a key that is too long, with or without a prefix", async () => {
  await using locks = await createLocks("memory:");
  const messages = [
    await refusal(() => locks.acquire("é".repeat(513))),
    await refusal(() => locks.prefixed("p:").acquire("k".repeat(1_023))),
    await refusal(() => locks.acquire("")),
    await refusal(() => locks.acquire("key", { owner: "o".repeat(1_025) })),
  ].map(({ message }) => message);
  expect(messages.map((message) => message.includes("SHA-256 hash"))).toEqual([true, true, false, false]);
});

describe("a key behind a prefix", () => {
  test("is limited to 1,024 bytes including the prefix, however that was set", async () => {
    const [provider, half] = [memoryProvider(), "🔑".repeat(128)];
    const under = [
      await createLocks(provider, { prefix: half }),
      (await createLocks(provider)).prefixed(half),
      (await createLocks(provider)).prefixed(half.slice(0, 128)).prefixed(half.slice(128)),
      await createLocks(prefix(provider, half)),
    ];
    for (const locks of under) {
      expect(await (await locks.acquire(half)).release()).toBe(true);
      const error = await refusal(() => locks.acquire(`${half}x`));
      expect(error).toMatchObject({ field: "key" });
      expect(error.message).toContain("at most 512 bytes in UTF-8, because it follows the prefix");
      expect((await refusal(() => locks.acquireAll(["a", `${half}x`]))).field).toBe("key");
    }
  });

  test("rejects the second of two prefixes that are too long together", async () => {
    const locks = await createLocks("memory:");
    expect((await refusal(() => locks.prefixed("p".repeat(1_000)).prefixed("q".repeat(25)))).field).toBe("prefix");
  });

  test("cannot be made of two halves of one character", async () => {
    const locks = await createLocks("memory:");
    expect((await refusal(() => locks.prefixed("a\ud83d").acquire("\udd11"))).field).toBe("prefix");
  });
});

test("several keys of which one is refused leave none of the others taken", async () => {
  const locks = await createLocks("memory:");
  await refusal(() => locks.acquireAll(["a", "b", "c\0"]));
  for (const key of ["a", "b"]) expect((await locks.inspect(key)).holders).toEqual([]);
});

test("the name of a stripe leaves room for its number", async () => {
  const locks = await createLocks("memory:");
  expect((await refusal(() => striped(locks, "s".repeat(1_020), 100))).message).toMatch(/at most 1017 bytes/);
  const widest = striped(locks, "s".repeat(1_017), 100);
  await expect(widest.withAnyStripe(() => "ran")).resolves.toBe("ran");
});

test("stripes behind a prefix are refused all together, or none is", async () => {
  const locks = (await createLocks("memory:")).prefixed("p".repeat(7));
  for (const stripes of [1, 10, 100, 1_000]) {
    const room = 1_024 - 7 - `#${stripes - 1}/${stripes}`.length;
    const error = await refusal(() => striped(locks, "s".repeat(room + 1), stripes));
    expect(error.field).toBe("name");
    expect(error.message).toContain("it follows the prefix");
    const widest = striped(locks, "s".repeat(room), stripes);
    for (let key = 0; key < 20; key++) await widest.withLock(`k${key}`, () => {});
  }
});

test.each(["{user}:42", "[::1]:42", " {a}"])(
  "a rejected value is shown verbatim, even when it begins like %s",
  async (start) => {
    const locks = await createLocks("memory:");
    const bad = `${start}\0`;
    const backends = { a: { url: "memory:" } };
    for (const call of [
      () => locks.acquire(bad),
      () => locks.acquire("k", { owner: bad }),
      () => locks.prefixed(bad),
      () => locks.prefixed("p:").acquire(bad),
      () => createLocks({ backends }, { prefix: bad }),
      () => route({ routes: { [bad]: memoryProvider() } }),
    ]) {
      const error = await refusal(call);
      expect(error.value).toBe(bad);
      expect(error.message).toContain(JSON.stringify(bad));
    }
    const inEntry = new LockConfigError("namespace", bad, "another").within("quorum[1]").within("backends.a");
    expect(inEntry.value).toBe(bad);
  },
);

test("a query that is not valid UTF-8 is rejected by option name, because two values would collide", () => {
  expect(queryOf("namespace=caf%C3%A9+%F0%9F%94%91&order=none&x=")).toEqual({
    namespace: "café 🔑",
    order: "none",
    x: "",
  });
  for (const text of ["%FF", "%FE", "caf%E9", "%ED%A0%BD", "%F0%9F", "100%", "%zz", "a\ud83d"]) {
    for (const query of [`namespace=${text}`, `order=none&namespace=${text}&x=1`]) {
      expect(() => queryOf(query)).toThrow(
        expect.objectContaining({ code: "LOCK_CONFIG", field: "url", value: "namespace" }),
      );
    }
    expect(() => queryOf(`${text}=x`)).toThrow(LockConfigError);
  }
});
