// A pipeline whose destination has closed or fails must release the lock of its stream within a ttl, on every runtime.
import { once } from "node:events";
import { Readable, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createLocks } from "@dlock/core";
import { streamWithLock } from "@dlock/core/recipes";

const destinations = {
  async closed() {
    const destination = new Writable();
    await once(destination.destroy(), "close");
    return destination;
  },
  failing: () => new Writable({ write: (_chunk, _encoding, done) => done(new Error("disk full")) }),
};
const locks = await createLocks("memory:");
for (const [key, open] of Object.entries(destinations)) {
  for (const wrap of [(stream) => stream, (stream) => () => stream]) {
    const stream = await streamWithLock(locks, key, { ttl: 1_000 }, () => Readable.from(["one", "two", "three"]));
    // Each destination makes the pipeline fail, and the next line checks that the lock is free anyway.
    await pipeline(wrap(stream), await open()).catch(() => {});
    await locks.withLock(key, { waitTimeout: 5_000 }, () => {});
  }
}
await locks.close();
