// Builds the JavaScript of the package in the working directory: few files, because every module that is loaded costs about a millisecond.
import { rolldown } from "rolldown";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { writeCommonJs } from "./commonjs.mjs";
import { reachableDeclarations } from "./declarations.mjs";

// The doors of the package, and the programs that it starts in processes of their own.
const inputs = readdirSync("src", { recursive: true }).filter((file) => /^[\w-]+\.ts$|-program\.ts$/.test(file));
const { name } = JSON.parse(readFileSync("package.json", "utf8"));
if (inputs.length === 0) throw new Error(`${name} has no src/*.ts`);

// The declarations are built before, where there are any. Those of internal modules are of no use to anybody.
const built = existsSync("dist") ? readdirSync("dist", { recursive: true }) : [];
const doors = inputs.map((file) => file.replace(/ts$/, "d.ts")).filter((file) => built.includes(file));
const declarations = reachableDeclarations("dist", doors);
for (const old of built) {
  const declaration = /^(?!cjs\b)(.*\.d\.ts)(?:\.map)?$/.exec(old)?.[1];
  const isOld = declaration === undefined ? /^[^/\\]+\.js(?:\.map)?$/.test(old) : !declarations.has(declaration);
  if (isOld) rmSync(join("dist", old));
}
const bundle = await rolldown({
  input: Object.fromEntries(inputs.map((file) => [basename(file, ".ts"), join("src", file)])),
  // Other packages stay what the application has installed.
  external: /^(?!\.|\/)/,
  platform: "node",
  // It would take away calls that are made for what they throw, and reads that notice something.
  treeshake: false,
  resolve: { extensionAlias: { ".js": [".ts"] } },
});
const options = {
  minify: false,
  // The declarations have those that users read.
  comments: { jsdoc: false },
  // What several doors share is in one file, not in one for each set of doors. With `--split`, a door loads only what it needs itself.
  codeSplitting: process.argv.includes("--split") || { groups: [{ name: "shared", minShareCount: 2 }] },
  chunkFileNames: "[name]-[hash].js",
};
const { output } = await bundle.write({ ...options, dir: "dist", format: "esm", sourcemap: true });
await writeCommonJs(bundle, options);
await bundle.close();
removeHelpers();
if (output.length === 0) throw new Error(`nothing was built for ${name}`);

/**
 * Removes the bundler's own helpers. No package needs one, CommonJS tests of Jest cannot load them, and the bundler of an application would
 * warn of their import. The lines stay, because source maps count them.
 */
function removeHelpers() {
  const helpers =
    /^\/\/ \\0rolldown\/runtime\.js\n.*?(?=^\/\/ |^export |(?![^]))|^import "\.\/rolldown-runtime-[^"]+";$/gms;
  for (const { fileName } of output.filter(({ type }) => type === "chunk")) {
    const path = join("dist", fileName);
    if (fileName.startsWith("rolldown-runtime-")) {
      rmSync(path);
      rmSync(`${path}.map`, { force: true });
      continue;
    }
    const code = readFileSync(path, "utf8").replace(helpers, (text) => text.replaceAll(/[^\n]/g, ""));
    if (/\b__(?:esm|commonJS|toESM|exportAll|reExport|require)\w*\(/.test(code)) {
      throw new Error(`${path} needs a helper`);
    }
    writeFileSync(path, code);
  }
}
