import { rmSync } from "node:fs";
import { join } from "node:path";
import { environmentNamed } from "../environments/all-environments.js";
import type { DefectName } from "../workers/defect.js";
import { type Cell, runCell } from "./cell.js";

/** The result of a control run: a deliberate defect, and the checkers that caught it. */
export interface Control {
  readonly defect: DefectName;
  readonly caughtBy: readonly string[];
}

/** For each defect, a cell that exposes it. */
const controlCells: Readonly<Record<DefectName, Cell & { readonly faults?: number }>> = {
  "no-exclusion": { nemesis: "none", seconds: 4 },
  // Most pauses cause no stale write, so this cell continues until one has.
  "one-token": { nemesis: "holder-paused", seconds: 30, stopsAtMinimum: true, faults: 5 },
  "blind-renewal": { nemesis: "late-then-frozen", seconds: 8 },
  "hasty-renewal": { nemesis: "answers-slow", seconds: 12 },
  "alarming-release": { nemesis: "none", seconds: 3 },
  "blind-release": { nemesis: "none", seconds: 4 },
  "no-queue": { nemesis: "none", seconds: 6 },
  "hidden-holder": { nemesis: "none", seconds: 6 },
  "refused-job": { nemesis: "none", seconds: 3 },
  "small-backlog": { nemesis: "surge", seconds: 1 },
  "left-timer": { nemesis: "none", seconds: 3 },
  "left-listener": { nemesis: "none", seconds: 3 },
  // This must run last, because later cells would find the holds that it leaves behind.
  "eternal-lease": { nemesis: "holder-killed", seconds: 24 },
};

/** Runs Redis once with each defect, to prove that the checkers can fail. */
export async function runControls(root: string, seed: number): Promise<readonly Control[]> {
  const folder = join(root, "controls");
  const environment = await environmentNamed("redis")(4, false);
  const options = { seed, commit: "", sections: 0, folder, log: () => {} };
  const controls: Control[] = [];
  try {
    for (const [name, { faults = 0, ...cell }] of Object.entries(controlCells)) {
      const defect = name as DefectName;
      const { violations } = await runCell(environment, cell, { ...options, faults, defect });
      controls.push({ defect, caughtBy: Object.keys(violations) });
    }
  } finally {
    await environment.stop();
    // These histories are not part of the results.
    rmSync(folder, { recursive: true, force: true });
  }
  return controls;
}
