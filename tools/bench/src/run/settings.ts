import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { commitOf } from "./commit.js";

/** Another build of dlock, as a subject beside this one. */
interface OtherBuild {
  readonly name: string;
  /** URL of its module @dlock/core. */
  readonly core: string;
}

/** The settings from the command line. Times are ms. */
export interface Settings {
  readonly only: readonly string[];
  readonly workload: readonly string[];
  readonly subject: readonly string[];
  readonly length: number;
  readonly rounds: number;
  readonly warmUp: number;
  readonly against: readonly OtherBuild[];
  readonly write: boolean;
  readonly report: boolean;
}

const quick = { seconds: "0.3", rounds: "1", "warm-up": "1" };
const thorough = { seconds: "0.5", rounds: "3", "warm-up": "6" };

/** Returns the settings. Throws if an argument is unknown or no number. */
export function readSettings(args: readonly string[]): Settings {
  const { values } = parseArgs({
    args: [...args],
    options: {
      // Names with commas.
      only: { type: "string", default: "" },
      workload: { type: "string", default: "" },
      subject: { type: "string", default: "" },
      seconds: { type: "string" },
      rounds: { type: "string" },
      "warm-up": { type: "string" },
      quick: { type: "boolean", default: false },
      // Folder of another checkout, which is built.
      against: { type: "string", multiple: true, default: [] },
      write: { type: "boolean", default: false },
      report: { type: "boolean", default: false },
    },
  });
  const defaults = values.quick ? quick : thorough;
  const numberOf = (name: keyof typeof defaults) => {
    const given = Number(values[name] ?? defaults[name]);
    if (!(given > 0)) throw new Error(`--${name} expects a number above 0`);
    return given;
  };
  const namesIn = (list: string) => list.split(",").filter((name) => name !== "");
  if (values.write && values.subject !== "") {
    throw new Error("--write replaces the results of all subjects of a workload: leave out --subject");
  }
  return {
    only: namesIn(values.only),
    workload: namesIn(values.workload),
    subject: namesIn(values.subject),
    length: 1_000 * numberOf("seconds"),
    rounds: numberOf("rounds"),
    warmUp: 1_000 * numberOf("warm-up"),
    against: values.against.map(otherBuild),
    write: values.write,
    report: values.report,
  };
}

/** True if a name is among the wanted ones, or if none is wanted. A `*` at the end stands for any characters. */
export function isWanted(name: string, wanted: readonly string[]): boolean {
  return (
    wanted.length === 0 || wanted.some((one) => (one.endsWith("*") ? name.startsWith(one.slice(0, -1)) : name === one))
  );
}

function otherBuild(folder: string): OtherBuild {
  return {
    name: `dlock at ${commitOf(folder)}`,
    core: pathToFileURL(join(resolve(folder), "packages/core/dist/index.js")).href,
  };
}
