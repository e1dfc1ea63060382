// Writes the CommonJS build of the package in the working directory to dist/cjs, with its declarations. Node itself does not use it where it can
// `require` ES modules: the condition `module-sync` leads it to them, so that a process has one copy of the package, however it is loaded. esbuild does not know that condition: `module` leads it there.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { reachableDeclarations } from "./declarations.mjs";

const source = "dist";
const target = join(source, "cjs");

/** `bundle`: what was built of the package. */
export async function writeCommonJs(bundle, options) {
  rmSync(target, { recursive: true, force: true });
  const { exports = {} } = JSON.parse(readFileSync("package.json", "utf8"));
  const doors = Object.values(exports).flatMap(({ require: file }) => (file === undefined ? [] : [file]));
  if (doors.length === 0) return;
  await bundle.write({ ...options, dir: target, format: "cjs", sourcemap: false, exports: "named" });
  writeFileSync(join(target, "package.json"), '{ "type": "commonjs" }\n');
  for (const door of doors) {
    const code = readFileSync(door, "utf8");
    // `require` of such a door gives the class itself, with all exports on it.
    if (/^exports\.default = /m.test(code)) {
      writeFileSync(door, `${code}\nmodule.exports = Object.assign(exports.default, exports);\n`);
    }
  }
  // TypeScript takes them for CommonJS there.
  const declarations = doors.map((file) => file.replace(/^.*\/(.+)\.js$/, "$1.d.ts"));
  for (const file of reachableDeclarations(source, declarations)) {
    const text = readFileSync(join(source, file), "utf8").replace(/^\/\/# sourceMappingURL=.*$/m, "");
    mkdirSync(dirname(join(target, file)), { recursive: true });
    writeFileSync(join(target, file), text);
  }
}
