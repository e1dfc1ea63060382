import * as Plot from "@observablehq/plot";
import { parseHTML } from "linkedom";
import { columns } from "./format-figure.js";
import type { ComparisonResult } from "./results.js";
import { titleOf } from "./titles.js";

interface Bar {
  /** Bars of the same group are drawn together. */
  readonly group: string;
  readonly name: string;
  readonly value: number;
  readonly text: string;
  readonly isDlock: boolean;
}

/** Returns an SVG chart of one figure, for all subjects of the workloads. */
export function plotSubjects(
  { measurements }: ComparisonResult,
  workloads: readonly string[],
  figure: "rate" | "cpu" | "p99",
): string {
  const bars = measurements.flatMap((summary) => {
    const value = summary[figure];
    if (!workloads.includes(summary.workload) || value === undefined) return [];
    const [group, text] = [titleOf(summary.workload), columns[figure].format(value)];
    return [{ group, name: summary.subject, value, text, isDlock: summary.kind === "dlock" }];
  });
  return draw(bars, columns[figure].title);
}

function draw(bars: readonly Bar[], label: string): string {
  const { document } = parseHTML("<!doctype html><html><body></body></html>");
  const groups = [...new Set(bars.map(({ group }) => group))];
  const names = [...new Set(bars.map(({ name }) => name))];
  const marginLeft = 16 + 6 * Math.max(...names.map(({ length }) => length));
  const channels = { x: "value", y: "name", fy: "group" };
  const svg = Plot.plot({
    document,
    // Narrow enough for a phone.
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
      Plot.barX(bars, { ...channels, fill: ({ isDlock }: Bar) => (isDlock ? "#2563eb" : "#a3a3a3") }),
      Plot.text(bars, { ...channels, text: "text", textAnchor: "start", dx: 4 }),
    ],
  });
  svg.setAttribute("xmlns", "http://www.w3.org/2000/svg");
  return `${svg.outerHTML}\n`;
}
