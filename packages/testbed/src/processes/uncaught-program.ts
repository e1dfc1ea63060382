import { appendFileSync } from "node:fs";
import { join } from "node:path";

// Preloaded into every process that `UncaughtErrors` watches. Unlike a handler, a monitor does not change how the
// process exits, and it also sees errors that the process's own handlers swallow.
const folder = process.env["DLOCK_UNCAUGHT"];
/** A busy machine causes the first two, and several examples kill a holder on purpose. */
const expectedWarnings = new Set(["DLOCK_NO_ANSWER", "DLOCK_CONNECTIONS_TAKEN"]);

process.on("uncaughtExceptionMonitor", report);
if (process.env["DLOCK_FAIL_ON_WARNING"] === "true") {
  process.on("warning", (warning: Error & { readonly code?: string }) => {
    if (warning.name === "DlockWarning" && !expectedWarnings.has(warning.code ?? "")) {
      report(warning, "unexpected warning");
    }
  });
}

function report(error: Error, origin: string): void {
  const program = process.argv.slice(1).join(" ");
  if (folder === undefined) return;
  // Importing this module would open `process.stderr`, and so change the process under test.
  const { inspect } = process.getBuiltinModule("node:util");
  try {
    appendFileSync(
      join(folder, `${process.pid}.txt`),
      `${origin} in process ${process.pid} (${program}): ${inspect(error)}\n`,
    );
  } catch {
    // The collecting process has exited and removed the folder.
  }
}
