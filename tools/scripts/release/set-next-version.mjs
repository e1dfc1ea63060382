// Gives all published packages the version of the next release, and starts their peer ranges at it.
import { readFileSync, writeFileSync } from "node:fs";
import { published } from "../build/tarballs.mjs";

const [version = ""] = process.argv.slice(2);
if (!/^\d+\.\d+\.\d+$/.test(version)) {
  console.error("Name the next version, as in: pnpm --filter scripts release:next 1.2.0");
  process.exit(1);
}
const range = `workspace:>=${version} <${Number.parseInt(version, 10) + 1}.0.0`;

for (const folder of [...published.map((name) => `packages/${name}`), "examples/file-adapter"]) {
  const file = `${folder}/package.json`;
  const manifest = JSON.parse(readFileSync(file, "utf8"));
  if (!manifest.private) manifest.version = version;
  for (const name of Object.keys(manifest.peerDependencies)) {
    if (name.startsWith("@dlock/")) manifest.peerDependencies[name] = range;
  }
  writeFileSync(file, `${JSON.stringify(manifest, null, 2)}\n`);
}

// These examples are outside the workspace.
for (const file of ["examples/medusa/package.json", "examples/next/package.json"]) {
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(/(?<="@dlock\/\w+": "\^)[\d.]+/g, version));
}

const source = "packages/core/src/copies/version.ts";
writeFileSync(source, readFileSync(source, "utf8").replace(/"[\d.]+"/, `"${version}"`));
