import { createLocks } from "@dlock/core";

// Makes one request, does not close the provider, and has no other work to do.
const [, , url, strategy] = process.argv;
const locks = await createLocks({ url, strategy }, { backendTimeout: 500 });
await locks.tryAcquire("key").catch(({ code }) => console.log(code));
