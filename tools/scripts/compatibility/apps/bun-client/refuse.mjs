// Passes Bun's built-in client to each entry point.
import assert from "node:assert/strict";
import { redisProvider } from "@dlock/redis";
import Redlock5 from "@dlock/redis/redlock";
import Redlock4 from "@dlock/redis/redlock4";
import { RedisClient } from "bun";

const client = new RedisClient(process.env.REDIS_URL);
const named = /Bun's Redis client/;
assert.throws(() => redisProvider(client), named);
assert.throws(() => new Redlock5([client]), named);
await assert.rejects(async () => new Redlock4([client]).lock("stock:42", 5_000), named);
console.log("refused");
