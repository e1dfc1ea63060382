import { withReceivedTokens } from "../../model/received-tokens.js";
import type { Defect } from "../defect.js";

export const receivedDefects: Readonly<Record<string, Defect>> = {
  "sends a waiter the token of a short grant": {
    harness: () => withReceivedTokens({ leaseMs: 1_500 }),
    breaks: "received/holds",
  },
  "keeps a received token after the next attempt": {
    harness: () => withReceivedTokens({ keepsToken: true }),
    breaks: "received/forgotten",
  },
};
