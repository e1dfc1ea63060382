// On each backend, three clients increment a counter under one lock. The first one holds it for longer than its ttl.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { createLocks } from "@dlock/core";

const ttl = 4_000;
const servers = ["REDIS", "POSTGRES", "MYSQL", "MONGODB", "ZOOKEEPER"].map((name) => process.env[`${name}_URL`]);
const urls = process.argv[2] === undefined ? [...servers, `${servers[0]}?driver=node-redis`] : [process.argv[2]];

async function contend(url) {
  let count = 0;
  async function increment() {
    const lease = url.startsWith("zookeeper:") ? {} : { ttl };
    const locks = await createLocks(url, { ...lease, waitTimeout: 60_000 });
    await locks.withLock("counter", async ({ signal }) => {
      const before = count;
      await setTimeout(before === 0 ? ttl * 1.5 : 50, undefined, { signal });
      count = before + 1;
    });
    await locks.close();
  }
  await Promise.all([increment(), increment(), increment()]);
  assert.equal(count, 3, url);
}

await Promise.all(urls.map(contend));
console.log("no update was lost");
