import type { ClaimRequest } from "@dlock/core/adapter";
import { startMongoDB, startMongoDBReplicaSet } from "@dlock/testbed";
import { deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { clientFor, lockCommands, providerFor } from "./support.js";

describe.each([
  ["a standalone server", () => startMongoDB()],
  ["a replica set", () => startMongoDBReplicaSet()],
] as const)("concurrent attempts on %s", async (_, start) => {
  const server = await start();
  afterAll(() => server.stop());

  async function setUp(options: Partial<ClaimRequest> = {}) {
    const { client, commands } = clientFor(server.url);
    const [provider, other, key] = [providerFor(client), providerFor({ url: server.url }), name()];
    const keys = [key, ...Array.from({ length: 19 }, () => name())];
    const claims = keys.map((each) => provider.claim(requestFor(each, options)));
    await provider.connect();
    commands.length = 0;
    const attempt = (firstTimeoutMs = 30_000) =>
      claims.map((claim, index) => claim.tryAcquire(deadlineIn(index === 0 ? firstTimeoutMs : 30_000)));
    const storedTokens = () =>
      Promise.all(keys.map(async (each) => (await other.inspect(each)).holders[0]?.fencingToken));
    return { client, commands, other, key, keys, claims, attempt, storedTokens };
  }

  test.each([{}, { join: false }, { mode: "shared" }] as const)("with %j share a write and a read", async (options) => {
    const { commands, attempt, storedTokens } = await setUp(options);
    const tokens = await Promise.all(attempt());
    expect(lockCommands(commands)).toEqual(["update", "find"]);
    expect(tokens).not.toContain(undefined);
    expect(tokens).toEqual(await storedTokens());
  });

  test("send a further request only for a held key, whose claim joins the queue", async () => {
    const { commands, other, key, attempt } = await setUp();
    await other.claim(requestFor(key)).tryAcquire(deadlineIn(30_000));
    const [refused, ...tokens] = await Promise.all(attempt());
    expect(refused).toBeUndefined();
    expect(tokens).not.toContain(undefined);
    expect(lockCommands(commands)).toEqual(["update", "find", "findAndModify"]);
    expect((await other.inspect(key)).waiters).toHaveLength(1);
  });

  test("stop sharing after a batch whose keys were mostly held", async () => {
    const { client, commands, keys, attempt } = await setUp();
    await Promise.all(attempt());
    const rival = providerFor(client);
    await rival.connect();
    const scan = () => keys.map((key) => rival.claim(requestFor(key, { join: false })).tryAcquire(deadlineIn(30_000)));
    await Promise.all(scan());
    commands.length = 0;
    await Promise.all(scan());
    expect(lockCommands(commands)).toEqual(keys.map(() => "findAndModify"));
  });

  test("each keep their own deadline", async () => {
    const { attempt, storedTokens } = await setUp();
    await Promise.allSettled(attempt(-1_000));
    const [late, ...tokens] = await storedTokens();
    expect(late).toBeUndefined();
    expect(tokens).not.toContain(undefined);
  });

  test("are not failed by the damaged document of one key", async () => {
    const { client, key, attempt } = await setUp();
    await client.db().command({ insert: "dlock", documents: [{ _id: Buffer.from(key), queue: "damaged" }] });
    const [damaged, ...others] = await Promise.allSettled(attempt());
    expect(damaged?.status).toBe("rejected");
    for (const result of others) expect(result).toMatchObject({ value: expect.any(BigInt) });
  });

  test("have an unknown outcome if the read fails, and their release frees the keys", async () => {
    const { client, claims, attempt, storedTokens } = await setUp();
    const data = { failCommands: ["find"], errorCode: 13 };
    const failReads = async (mode: string) => {
      await client.db("admin").command({ configureFailPoint: "failCommand", mode, data });
    };
    onTestFinished(() => failReads("off"));
    await failReads("alwaysOn");
    for (const result of await Promise.allSettled(attempt())) {
      expect(result).toMatchObject({ reason: { noEffect: false } });
    }
    await failReads("off");
    await Promise.all(claims.map((claim) => claim.release()));
    expect(new Set(await storedTokens())).toEqual(new Set([undefined]));
  });

  test("change no later hold if their write arrives again", async () => {
    const { client, commands, other, key, claims, attempt, storedTokens } = await setUp();
    await Promise.all(attempt());
    const { update, updates } = commands.find(({ commandName }) => commandName === "update")?.command ?? {};
    await claims[0]?.release();
    await other.claim(requestFor(key)).tryAcquire(deadlineIn(30_000));
    const before = await storedTokens();
    expect(await client.db().command({ update, updates })).toMatchObject({ n: 20, nModified: 0 });
    expect(await storedTokens()).toEqual(before);
  });
});
