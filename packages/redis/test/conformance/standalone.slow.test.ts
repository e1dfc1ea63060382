import { standaloneConformance } from "./standalone-conformance.js";

await standaloneConformance((id) => id === "renewal/late-answer");
