import type { Checker } from "../history/observed-run.js";
import { endings } from "./endings.js";
import { fairness } from "./fairness.js";
import { ghosts } from "./ghosts.js";
import { lossNotice } from "./loss-notice.js";
import { needless } from "./needless.js";
import { overlap } from "./overlap.js";
import { recovery } from "./recovery.js";
import { stale } from "./stale.js";
import { tokens } from "./tokens.js";

/** The checkers that read the history. `run/probe.ts` checks the final state of the backend. */
export const checkers: readonly Checker[] = [
  overlap,
  tokens,
  stale,
  lossNotice,
  needless,
  recovery,
  fairness,
  ghosts,
  endings,
];
