import type { CellSummary } from "../run/cell-summary.js";
import { checkerNames } from "./problems.js";

/** chaos/README.md says what the columns mean. */
const columns: Readonly<Record<string, (summary: CellSummary) => string | number>> = {
  backend: ({ backend }) => backend,
  fault: ({ fault }) => fault,
  commit: ({ commit }) => commit,
  seconds: ({ seconds }) => Math.round(seconds),
  sections: ({ sections }) => sections,
  injected: ({ injected }) => injected,
  effective: ({ effective }) => effective,
  losses: ({ losses }) => losses,
  unknown: ({ unknown }) => unknown,
  announced: ({ announcedBy }) => byChecker((checker) => announcedBy[checker] ?? 0),
  unannounced: ({ violations, announcedBy }) =>
    byChecker((checker) => (violations[checker] ?? 0) - (announcedBy[checker] ?? 0)),
  unfenced: ({ unfenced }) => unfenced,
  refused: ({ refused }) => refused,
  noticed: ({ noticeAfter }) => Math.round(noticeAfter) || "",
  recovered: ({ recoveredAfter }) => Math.round(recoveredAfter) || "",
};

/** Returns a row of CSV for each cell. */
export function cellsAsCsv(summaries: readonly CellSummary[]): string {
  const rows = summaries.map((summary) => Object.values(columns).map((valueOf) => valueOf(summary)));
  // The name of a nemesis may have commas.
  const quoted = (value: string | number) => (String(value).includes(",") ? `"${value}"` : value);
  return [Object.keys(columns), ...rows].map((values) => `${values.map(quoted).join(",")}\n`).join("");
}

function byChecker(count: (checker: string) => number): string {
  return checkerNames
    .filter((checker) => count(checker) > 0)
    .map((checker) => `${checker} ${count(checker)}`)
    .join("; ");
}
