// Takes one lock, and prints the outcome as JSON.
import { createLocks } from "@dlock/core";

const [url, key] = process.argv.slice(2);
const locks = await createLocks(url);
const outcome = await locks
  .withLock(key, () => "held")
  .catch(({ code, message, cause }) => ({ code, message, cause: cause?.name }));
console.log(JSON.stringify(outcome));
await locks.close();
