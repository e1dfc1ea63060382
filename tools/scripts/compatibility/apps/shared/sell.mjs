// Sells one unit under a lock on the server that REDIS_URL names.
import { createLocks } from "@dlock/core";

const locks = await createLocks(process.env.REDIS_URL);
console.log(await locks.withLock("stock:42", ({ fencingToken }) => `sold ${fencingToken > 0n}`));
await locks.close();
