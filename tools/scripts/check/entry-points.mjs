// Finds the public declarations, and provides the compiler with which the API checks read them.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { root } from "../run.mjs";

// The root's TypeScript version has no compiler API.
export const ts = createRequire(join(root, "docs", "package.json"))("typescript");
export const compilerOptions = {
  strict: true,
  exactOptionalPropertyTypes: true,
  module: ts.ModuleKind.NodeNext,
  types: [],
};
const packages = ["core", "redis", "sql", "zookeeper", "mongodb", "nestjs", "conformance"];

/** Returns the declarations of the entry points below a folder, by the names that programs import. */
export function entryPoints(home) {
  return packages.flatMap((name) => {
    const folder = join(home, "packages", name);
    // An earlier release has fewer packages.
    if (home !== root && !existsSync(folder)) return [];
    const { exports } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
    return Object.entries(exports)
      .map(([path, entry]) => [join("@dlock", name, path), resolve(folder, entry.import ?? entry)])
      .filter(([, file]) => file.endsWith(".js"))
      .map(([path, file]) => [path, file.replace(/js$/, "d.ts")]);
  });
}
