import { describe, test } from "node:test";
import { conformance } from "@dlock/conformance";
import { harness, isWanted } from "./harness.mjs";

void describe("conformance", { concurrency: 8 }, () => conformance(test, harness, isWanted));
