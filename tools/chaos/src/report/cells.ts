import type { CellSummary } from "../run/cell-summary.js";
import { checkerNames } from "./problems.js";

/** The results of the last report, with one row per cell. */
export const cellsFile: URL = new URL("../../results/cells.csv", import.meta.url);

/** tools/chaos/README.md explains the columns. */
const columns: Readonly<Record<string, (summary: CellSummary) => string | number>> = {
  backend: ({ backend }) => backend,
  fault: ({ fault }) => fault,
  commit: ({ commit }) => commit,
  begun: ({ begun }) => new Date(begun).toISOString(),
  seconds: ({ seconds }) => Math.round(seconds),
  attempts: ({ attempts }) => attempts,
  sections: ({ sections }) => sections,
  injected: ({ injected }) => injected,
  effective: ({ effective }) => effective,
  losses: ({ losses }) => losses,
  overlapped: ({ overlapped }) => overlapped,
  toldEarly: ({ toldEarly }) => toldEarly,
  toldAtRelease: ({ toldAtRelease }) => toldAtRelease,
  alarms: ({ alarms }) => alarms,
  unknown: ({ unknown }) => unknown,
  announced: ({ announcedBy }) => formatCounts((checker) => announcedBy[checker] ?? 0),
  unannounced: ({ violations, announcedBy }) =>
    formatCounts((checker) => (violations[checker] ?? 0) - (announcedBy[checker] ?? 0)),
  unfenced: ({ unfenced }) => unfenced,
  refused: ({ refused }) => refused,
  noticed: ({ noticeAfter }) => Math.round(noticeAfter) || "",
  recovered: ({ recoveredAfter }) => Math.round(recoveredAfter) || "",
};

/** Returns CSV with a header and one row per cell. */
export function cellsAsCsv(summaries: readonly CellSummary[]): string {
  const rows = summaries.map((summary) => Object.values(columns).map((valueOf) => valueOf(summary)));
  // The name of a nemesis may contain commas.
  const quoted = (value: string | number) => (String(value).includes(",") ? `"${value}"` : value);
  return [Object.keys(columns), ...rows].map((values) => `${values.map(quoted).join(",")}\n`).join("");
}

/** Parses the output of `cellsAsCsv`. The summaries have no `findings`, and their times are rounded. */
export function cellsFromCsv(csv: string): readonly CellSummary[] {
  const [names = [], ...rows] = csv.trimEnd().split(/\r?\n/).map(parseCsvLine);
  if (names.join() !== Object.keys(columns).join()) {
    throw new Error("cells.csv has different columns than this version writes. Run again without --resume.");
  }
  return rows.map((row) => {
    const text = (column: string): string => row[names.indexOf(column)] ?? "";
    const number = (column: string): number => Number(text(column));
    const announcedBy = parseCounts(text("announced"));
    return {
      backend: text("backend"),
      fault: text("fault"),
      commit: text("commit"),
      begun: Date.parse(text("begun")),
      seconds: number("seconds"),
      attempts: number("attempts"),
      sections: number("sections"),
      injected: number("injected"),
      effective: number("effective"),
      losses: number("losses"),
      overlapped: number("overlapped"),
      toldEarly: number("toldEarly"),
      toldAtRelease: number("toldAtRelease"),
      alarms: number("alarms"),
      unknown: number("unknown"),
      violations: parseCounts(`${text("announced")}; ${text("unannounced")}`),
      announced: Object.values(announcedBy).reduce((sum, count) => sum + count, 0),
      announcedBy,
      findings: [],
      unfenced: number("unfenced"),
      refused: number("refused"),
      noticeAfter: number("noticed"),
      recoveredAfter: number("recovered"),
    };
  });
}

function parseCsvLine(line: string): readonly string[] {
  return [...line.matchAll(/(?:^|,)(?:"([^"]*)"|([^,]*))/g)].map(([, quoted, plain]) => quoted ?? plain ?? "");
}

/** Parses the output of `formatCounts`. If a checker appears twice, its counts are added up. */
function parseCounts(text: string): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const [, checker = "", count] of text.matchAll(/([\w-]+) (\d+)/g)) {
    counts[checker] = (counts[checker] ?? 0) + Number(count);
  }
  return counts;
}

function formatCounts(count: (checker: string) => number): string {
  return checkerNames
    .filter((checker) => count(checker) > 0)
    .map((checker) => `${checker} ${count(checker)}`)
    .join("; ");
}
