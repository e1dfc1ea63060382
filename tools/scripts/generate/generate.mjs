// Writes all generated files. With `--check` it writes nothing, and fails if one of them is out of date.
import { build } from "../launch/prepare.mjs";

await import("./address.mjs");
await import("./guarantees.mjs");
await import("./reference.mjs");
await import("./backend-options.mjs");
// The API reference is written from the built packages, whose sources the steps above may have changed.
if (!process.argv.includes("--check")) await build();
await import("../../../docs/site/api.mjs");
