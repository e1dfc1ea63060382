import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks } from "@dlock/core";
import { parseDuration } from "@dlock/core/adapter";
import { createTicket, extendTicket } from "@dlock/core/recipes";
import { fuzzSeed } from "@dlock/testbed";
import { Random } from "@dlock/testbed/random";
import { describe, expect, onTestFinished, test } from "vitest";
import { forbidConnections, marker, mutate, parsed } from "./properties.js";

const quiet = { on: { warning() {} } };

forbidConnections();

describe(`damaged text (seed ${fuzzSeed})`, () => {
  test("of a duration gives whole milliseconds or a LockError", async () => {
    const random = new Random(fuzzSeed);
    for (let round = 0; round < 1_000; round++) {
      const ttl = mutate(random, random.pick(["30s", "1h30m", "2 minutes", "1.5d", "PT1M30S", "500ms"]));
      expect(parseDuration(ttl) ?? 0, ttl).toSatisfy((ms: number) => Number.isInteger(ms) && ms >= 0);
      const locks = await parsed(ttl, () => createLocks({ backends: { a: "memory:" }, defaults: { ttl } }, quiet));
      if (locks !== undefined) expect(parseDuration(ttl), ttl).toBeGreaterThan(0);
      await locks?.close();
    }
  });

  test("of a configuration file gives locks or a LockError without the password", async () => {
    const folder = mkdtempSync(join(tmpdir(), "dlock-parsers-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "locks.json");
    // The passwords stay next to what identifies them, because nothing can recognize a bare word as a secret.
    const pieces = [
      '{ // The shop\'s locks\n "default": "a", "backends": { "a": ',
      `"redis://app:${marker}@`,
      '127.0.0.1:1/0", "b": { "url": "${DLOCK_UNSET:-redis://127.0.0.1:2}", ',
      `"password": "${marker}"`,
      ' }, "c": "memory:" }, "routes": { "job:*": "b" }, "defaults": { "ttl": "30s", "prefix": "shop:" }, }',
    ];
    const random = new Random(fuzzSeed);
    for (let round = 0; round < 500; round++) {
      const damaged = round === 0 ? -1 : random.pick([0, 2, 4]);
      const text = pieces.map((piece, index) => (index === damaged ? mutate(random, piece) : piece)).join("");
      writeFileSync(file, text);
      const locks = await parsed(text, () => createLocks(file, quiet));
      if (round === 0) expect(locks).toBeDefined();
      await locks?.close();
    }
  });

  test("of a ticket gives no access to its lock, and no error shows the ticket's id", async () => {
    await using locks = await createLocks("memory:", quiet);
    const ticket = await createTicket(await locks.acquire("order:7"), { ttl: 600_000 });
    const random = new Random(fuzzSeed);
    for (let round = 0; round < 1_000; round++) {
      const text = round === 0 ? ticket : mutate(random, ticket);
      const extend = () => extendTicket(locks, text, { ttl: 600_000 });
      expect((await parsed(text, extend, ticket.slice(-32, -16))) ?? false, text).toBe(text === ticket);
    }
  });
});
