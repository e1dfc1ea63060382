import { tryAfter, withTryAfter } from "../../model/chains.js";
import type { Defect } from "../defect.js";

export const chainDefects: Readonly<Record<string, Defect>> = {
  "refuses every attempt behind another claim": {
    harness: () => withTryAfter(async () => undefined),
    breaks: "try-after/grants",
  },
  "ignores the claim that an attempt follows": {
    harness: () => withTryAfter((claim, _, deadline) => claim.tryAcquire(deadline)),
    breaks: "try-after/needs-previous",
  },
  "ignores the deadline of an attempt behind another claim": {
    harness: () => withTryAfter((claim, previous) => tryAfter(claim, previous, Number.POSITIVE_INFINITY)),
    breaks: "try-after/late-request",
  },
};
