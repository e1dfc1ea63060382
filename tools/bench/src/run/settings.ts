import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { commitOf } from "./commit.js";

/** Another build of dlock, which is measured as an additional subject. */
interface OtherBuild {
  readonly commit: string;
  /** The URL of its module @dlock/core. */
  readonly core: string;
}

/** The settings from the command line. */
export interface Settings {
  readonly only: readonly string[];
  readonly workload: readonly string[];
  readonly subject: readonly string[];
  readonly windowMs: number;
  readonly rounds: number;
  readonly warmUpMs: number;
  readonly against: readonly OtherBuild[];
  readonly write: boolean;
  readonly report: boolean;
}

const quick = { seconds: "0.3", rounds: "1", "warm-up": "1" };
const thorough = { seconds: "1", rounds: "5", "warm-up": "6" };

/** Returns the settings. Throws if an argument is unknown or invalid. */
export function readSettings(args: readonly string[]): Settings {
  const { values } = parseArgs({
    args: [...args],
    options: {
      // These are comma-separated names.
      only: { type: "string", default: "" },
      workload: { type: "string", default: "" },
      subject: { type: "string", default: "" },
      seconds: { type: "string" },
      rounds: { type: "string" },
      "warm-up": { type: "string" },
      quick: { type: "boolean", default: false },
      // The folder of another checkout, which must already be built.
      against: { type: "string", multiple: true, default: [] },
      write: { type: "boolean", default: false },
      report: { type: "boolean", default: false },
    },
  });
  const defaults = values.quick ? quick : thorough;
  const numberOf = (name: keyof typeof defaults) => {
    const value = Number(values[name] ?? defaults[name]);
    if (!(value > 0)) throw new Error(`--${name} must be a number greater than 0.`);
    return value;
  };
  const namesIn = (list: string) => list.split(",").filter((name) => name !== "");
  if (values.write && values.subject !== "") {
    throw new Error("--write replaces the results of all subjects of a workload. Remove --subject.");
  }
  return {
    only: namesIn(values.only),
    workload: namesIn(values.workload),
    subject: namesIn(values.subject),
    windowMs: 1_000 * numberOf("seconds"),
    rounds: numberOf("rounds"),
    warmUpMs: 1_000 * numberOf("warm-up"),
    against: values.against.map(otherBuild),
    write: values.write,
    report: values.report,
  };
}

/** True if the name matches one of the patterns, or if there are none. A trailing `*` matches any characters. */
export function isSelected(name: string, patterns: readonly string[]): boolean {
  const matches = (pattern: string) =>
    pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
  return patterns.length === 0 || patterns.some(matches);
}

/** Throws if a pattern matches none of the names, because a run that measured nothing would look like a success. */
export function checkFilter(flag: string, patterns: readonly string[], names: readonly string[]): void {
  const unmatched = patterns.find((pattern) => !names.some((name) => isSelected(name, [pattern])));
  if (unmatched !== undefined) {
    throw new Error(`${flag} ${unmatched} matches nothing. Choose from: ${[...new Set(names)].join(", ")}.`);
  }
}

function otherBuild(folder: string): OtherBuild {
  return {
    commit: commitOf(folder),
    core: pathToFileURL(join(resolve(folder), "packages/core/dist/index.js")).href,
  };
}
