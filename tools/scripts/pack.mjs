// Writes the tarballs of all published packages, and prints the command that installs them.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { root } from "./run.mjs";
import { pack } from "./tarballs.mjs";

const folder = join(root, "tarballs");
// `tarballs/*.tgz` must not match a tarball of an earlier version.
rmSync(folder, { recursive: true, force: true });
const paths = Object.values(await pack(folder));

const quoteForShell = (path) => (/^[\w./@-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`);
console.log(`\nRun this in your project:\n\nnpm install ${paths.map(quoteForShell).join(" ")}`);
