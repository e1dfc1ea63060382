// Writes what each backend prints into test/tls-and-permissions/outputs: all rows, or those named.
import { StallMonitor } from "@dlock/conformance";
import { writeOutputs } from "./outputs.js";
import { rows, runRow } from "./rows.js";

// One for all clients, which inherit it.
StallMonitor.get();

const named = process.argv.slice(2);
for (const row of rows.filter(({ name }) => named.length === 0 || named.includes(name))) {
  for (const { backend, outcomes } of await runRow(row)) {
    await writeOutputs(backend, outcomes);
    for (const { column, what, printed, ms, leaks } of outcomes) {
      console.log(`${backend} | ${column}, ${what} | ${ms.toFixed(0)} ms | ${[...leaks, printed].join(" | ")}`);
    }
  }
}
