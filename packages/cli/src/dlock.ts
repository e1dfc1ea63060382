#!/usr/bin/env node
import { readFileSync } from "node:fs";
import { recordInheritedDescriptors } from "./processes/descriptors.js";
import { protectStandardStreams } from "./terminal/standard-streams.js";

recordInheritedDescriptors();
protectStandardStreams();

const { version } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as {
  version: string;
};
// Everything else loads afterwards. A mere import of node:util opens `process.stderr`, which makes a shared
// pipe non-blocking and adds descriptors that look inherited.
void import("./commands/main.js").then(({ main }) => main(version));
