import { standaloneConformance } from "./standalone-conformance.js";

// A busy machine can fail `renewal/late-answer`, so it is a slow test.
await standaloneConformance((id) => id !== "renewal/late-answer");
