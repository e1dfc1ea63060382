// Writes the CommonJS build and its declarations to dist/cjs. A Node version that can `require` ES modules does not use
// this build: the `module-sync` export condition selects the ES modules, so that a process loads the package only once.
// The `module` condition does the same for esbuild, which does not know `module-sync`.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { reachableDeclarations } from "./declarations.mjs";

const source = "dist";
const target = join(source, "cjs");

/** `bundle` is the package's rolldown bundle. */
export async function writeCommonJs(bundle, options) {
  rmSync(target, { recursive: true, force: true });
  const { exports = {} } = JSON.parse(readFileSync("package.json", "utf8"));
  const entryFiles = Object.values(exports).flatMap(({ require: file }) => (file === undefined ? [] : [file]));
  if (entryFiles.length === 0) return;
  await bundle.write({ ...options, dir: target, format: "cjs", sourcemap: false, exports: "named" });
  writeFileSync(join(target, "package.json"), '{ "type": "commonjs" }\n');
  for (const entry of entryFiles) {
    const code = readFileSync(entry, "utf8");
    // If there is a default export, `require` returns that class, with the named exports as properties.
    if (/^exports\.default = /m.test(code)) {
      writeFileSync(entry, `${code}\nmodule.exports = Object.assign(exports.default, exports);\n`);
    }
  }
  // TypeScript treats the declarations in this folder as CommonJS.
  const declarations = entryFiles.map((file) => file.replace(/^.*\/(.+)\.js$/, "$1.d.ts"));
  for (const file of reachableDeclarations(source, declarations)) {
    const text = readFileSync(join(source, file), "utf8").replace(/^\/\/# sourceMappingURL=.*$/m, "");
    mkdirSync(dirname(join(target, file)), { recursive: true });
    writeFileSync(join(target, file), text);
  }
}
