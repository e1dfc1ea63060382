import { shareOf } from "@dlock/testbed/kit";
import { standaloneConformance } from "./standalone-conformance.js";

await standaloneConformance(shareOf("slow"));
