import * as Plot from "@observablehq/plot";
import { parseHTML } from "linkedom";
import { columns, formatRatio } from "./format-figure.js";
import { freeLocksOf } from "./free-locks.js";
import type { ComparisonResult } from "./results.js";
import { titleOf } from "./titles.js";

interface Bar {
  /** Bars of one group stand together. */
  readonly group: string;
  readonly name: string;
  readonly value: number;
  readonly text: string;
  readonly ours: boolean;
}

/** Returns an SVG: the rate at which dlock takes free locks on every backend, as a part of the bare driver's. */
export function plotFreeLocks(results: readonly ComparisonResult[]): string {
  const bars = results.flatMap((result) =>
    freeLocksOf(result).map(({ title, inFlight, rate }) => ({
      group: title,
      name: inFlight === 1 ? "1 in flight" : "many in flight",
      value: rate,
      text: formatRatio(rate),
      ours: true,
    })),
  );
  return draw(bars, "free locks a second; 1 is the bare driver");
}

/** Returns an SVG: one figure of all subjects, under some workloads. */
export function plotSubjects(
  { measurements }: ComparisonResult,
  workloads: readonly string[],
  figure: "rate" | "cpu" | "p99",
): string {
  const bars = measurements.flatMap((each) => {
    const value = each[figure];
    if (!workloads.includes(each.workload) || value === undefined) return [];
    const [group, text] = [titleOf(each.workload), columns[figure].format(value)];
    return [{ group, name: each.subject, value, text, ours: each.kind === "dlock" }];
  });
  return draw(bars, columns[figure].title);
}

function draw(bars: readonly Bar[], label: string): string {
  const { document } = parseHTML("<!doctype html><html><body></body></html>");
  const groups = [...new Set(bars.map(({ group }) => group))];
  const names = [...new Set(bars.map(({ name }) => name))];
  const marginLeft = 16 + 6 * Math.max(...names.map(({ length }) => length));
  const place = { x: "value", y: "name", fy: "group" };
  const svg = Plot.plot({
    document,
    // Narrow enough to be read on a telephone.
    width: 400,
    height: 60 + groups.length * (28 + 18 * names.length),
    marginTop: 46,
    marginLeft,
    marginRight: 8,
    style: { background: "white", color: "black", fontFamily: "sans-serif", fontSize: "12px" },
    x: {
      label,
      labelAnchor: "left",
      labelOffset: 40,
      insetRight: 60,
      axis: "top",
      grid: true,
      tickFormat: "~s",
      ticks: 3,
    },
    y: { label: null, domain: names, insetTop: 22 },
    fy: { axis: null, domain: groups },
    marks: [
      Plot.text(groups, { fy: String, frameAnchor: "top-left", dx: 4 - marginLeft, dy: 6, fontWeight: "bold" }),
      Plot.barX(bars, { ...place, fill: ({ ours }: Bar) => (ours ? "#2563eb" : "#a3a3a3") }),
      Plot.text(bars, { ...place, text: "text", textAnchor: "start", dx: 4 }),
    ],
  });
  svg.setAttribute("xmlns", "http://www.w3.org/2000/svg");
  return `${svg.outerHTML}\n`;
}
