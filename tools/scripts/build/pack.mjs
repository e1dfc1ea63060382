// Writes the tarballs of all published packages, and prints how to install them.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { root } from "../run.mjs";
import { pack } from "./tarballs.mjs";

const folder = join(root, "tarballs");
// `tarballs/*.tgz` must not match a tarball of an earlier version.
rmSync(folder, { recursive: true, force: true });
const { core, redis } = await pack(folder);

const quoteForShell = (path) => (/^[\w./@-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`);
// npm records the path of a tarball, so one that is installed from here would be missing on every other machine.
console.log(`
Copy the tarballs that you need into your project, and commit them. For example, for Redis:

mkdir -p vendor
cp ${quoteForShell(core)} ${quoteForShell(redis)} vendor/
npm install ./vendor/dlock-*.tgz ioredis`);
