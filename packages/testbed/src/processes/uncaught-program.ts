import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";

// Preloaded into every process that `UncaughtErrors` watches. Unlike a handler, a monitor does not change how the
// process exits, and it also sees errors that the process's own handlers swallow.
const folder = process.env["DLOCK_UNCAUGHT"];
process.on("uncaughtExceptionMonitor", (error, origin) => {
  const program = process.argv.slice(1).join(" ");
  if (folder === undefined) return;
  try {
    appendFileSync(
      join(folder, `${process.pid}.txt`),
      `${origin} in process ${process.pid} (${program}): ${inspect(error)}\n`,
    );
  } catch {
    // The collecting process has exited and removed the folder.
  }
});
