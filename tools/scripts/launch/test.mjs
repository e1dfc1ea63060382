import { parseCLI } from "vitest/node";
import { run, scheduleAsBatch } from "../run.mjs";

/**
 * Runs Vitest with these arguments. Unless they name files or a project, it runs the project `quick` in the root and
 * all tests of a package in the `folder` of that package.
 */
export async function test(args, folder) {
  // pnpm passes on the `--` that npm needs, and Vitest would ignore all that follows it.
  const ownArgs = args[0] === "--" ? args.slice(1) : args;
  const { filter, options } = parseCLI(["vitest", "run", ...ownArgs], { allowUnknownOptions: true });
  const selection = filter.length > 0 ? [] : defaultSelection(folder, options);
  const argsFromRoot = ownArgs.map((arg) => (folder !== "" && filter.includes(arg) ? inPackage(folder, arg) : arg));
  await scheduleAsBatch();
  return run("vitest", ["run", ...selection, ...argsFromRoot]);
}

function defaultSelection(folder, { project }) {
  if (folder !== "") return [`${folder}/`];
  return project === undefined ? ["--project=quick"] : [];
}

/** A path such as `test/lock` is relative to the package. Vitest runs in the root, and matches any other text as it is. */
function inPackage(folder, filter) {
  return /^(?:\.\/)?test\b/.test(filter) ? `${folder}/${filter.replace(/^\.\//, "")}` : filter;
}
