// Writes all generated files. With `--check` it writes nothing, and fails if one of them is out of date.
await import("./address.mjs");
await import("./guarantees.mjs");
await import("./reference.mjs");
await import("./backend-options.mjs");
// This reads the built packages. If the step above has changed a type, run npm run generate once more.
await import("../../../docs/site/api.mjs");
