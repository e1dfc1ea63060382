import { conformance, portion } from "@dlock/conformance";
import { openMongoDB } from "@dlock/testbed";
import { afterAll, test } from "vitest";
import { harnessOf, standaloneGuarantees } from "./harness.js";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

const harness = { ...harnessOf("mongodb-late", mongodb, standaloneGuarantees), lateRequests: {} };
conformance(test.concurrent, harness, (id) => id === "late/batch" || (id.startsWith("late/") && portion(0, 2)(id)));
