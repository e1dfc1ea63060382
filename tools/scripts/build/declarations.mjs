import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Returns these declaration files and all that they import, directly or indirectly. */
export function reachableDeclarations(folder, files, found = new Set()) {
  for (const file of files) {
    if (found.has(file)) continue;
    found.add(file);
    const imports = readFileSync(join(folder, file), "utf8").matchAll(/(?:from |import\()"(\.[^"]+)\.js"/g);
    const paths = Array.from(imports, ([, path]) => join(dirname(file), `${path}.d.ts`));
    reachableDeclarations(folder, paths, found);
  }
  return found;
}
