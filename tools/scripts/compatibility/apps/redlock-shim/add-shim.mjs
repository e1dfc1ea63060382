// Writes the shim and the override exactly as the manual prints them.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";

const [, section] = /## Redlock in a dependency\n([^]*?)\n#/.exec(readFileSync(process.env.PAGE, "utf8"));
mkdirSync("redlock-shim");
for (const [, file, four, five] of section.matchAll(/^\| `(.+?)` +\| `(.+?)` +\| `(.+?)` +\|$/gm)) {
  writeFileSync(`redlock-shim/${file}`, process.env.REDLOCK === "4" ? four : five);
}
const manifest = JSON.parse(readFileSync("package.json", "utf8"));
for (const [field, entries] of Object.entries(JSON.parse(/```json\n([^]*?)```/.exec(section)[1]))) {
  manifest[field] = { ...manifest[field], ...entries };
}
writeFileSync("package.json", JSON.stringify(manifest));
