// Writes all generated files. With `--check` it writes nothing, and fails if one of them is out of date.
await import("./address.mjs");
await import("./guarantees.mjs");
await import("./reference.mjs");
