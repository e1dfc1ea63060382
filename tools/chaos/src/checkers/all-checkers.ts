import type { Checker } from "../history/observed-run.js";
import { certain } from "./certain.js";
import { endings } from "./endings.js";
import { fairness } from "./fairness.js";
import { freeKeys } from "./free-keys.js";
import { ghosts } from "./ghosts.js";
import { falseAlarms, missedLosses } from "./loss-at-release.js";
import { lossNotice } from "./loss-notice.js";
import { needless } from "./needless.js";
import { overlap } from "./overlap.js";
import { recovery } from "./recovery.js";
import { shortLease } from "./short-lease.js";
import { stale } from "./stale.js";
import { repeatedTicks, skippedTicks } from "./ticks.js";
import { tokens } from "./tokens.js";

/** The checkers that read the history. `run/probe.ts` checks the final state of the backend. */
export const checkers: readonly Checker[] = [
  overlap,
  tokens,
  stale,
  lossNotice,
  shortLease,
  certain,
  repeatedTicks,
  skippedTicks,
  freeKeys,
  needless,
  falseAlarms,
  missedLosses,
  recovery,
  fairness,
  ghosts,
  endings,
];
