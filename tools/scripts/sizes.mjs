// Measures what `npm install` brings, for each line of that kind in the READMEs of the packages. `--write` puts the figures there; without it, a line
// that is wrong fails. Dependencies of others grow a little from one day to the next, so a tenth more or less is accepted,
// and always two packages. Without a registry nothing is measured, and nothing fails.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, lstatSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packInto } from "./tarballs.mjs";
import { root, run } from "./run.mjs";

const names = ["core", "redis", "sql", "zookeeper", "mongodb", "nestjs", "cli"];
const tolerance = 0.1;
const unreachable = /EAI_AGAIN|ENOTFOUND|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|ERR_SOCKET/;
const line = /^(\| `npm install ([^`]+)` +\| +)(\d+)( +\| +)([\d.]+) MB/gm;

const write = process.argv.includes("--write");
const work = mkdtempSync(join(tmpdir(), "dlock-sizes-"));
let wrong = 0;
try {
  const tarballs = await packInto(work, names);
  for (const name of names) {
    const file = join(root, "packages", name, "README.md");
    const text = readFileSync(file, "utf8");
    const measured = new Map();
    for (const [, , specs] of text.matchAll(line)) measured.set(specs, await measure(specs, tarballs));
    const right = text.replaceAll(line, (said, start, specs, count, between, size) => {
      const found = measured.get(specs);
      if (found === undefined) {
        console.log(`not measured, the registry does not answer: ${specs}`);
        return said;
      }
      const holds = isNear(found.count, Number(count), 2) && isNear(found.size, Number(size), 0.1);
      if (!holds) wrong += 1;
      console.log(`${holds ? "ok    " : "WRONG "} ${specs}: ${found.count} packages, ${found.size} MB`);
      return holds ? said : `${start}${found.count}${between}${found.size} MB`;
    });
    if (write) writeFileSync(file, right);
  }
} finally {
  rmSync(work, { recursive: true, force: true });
}
if (write) {
  await run(
    "oxfmt",
    names.map((name) => `packages/${name}/README.md`),
  );
} else if (wrong > 0) console.log("node tools/scripts/sizes.mjs --write corrects the READMEs");
process.exitCode = wrong > 0 && !write ? 1 : 0;

function isNear(found, said, least) {
  return Math.abs(found - said) <= Math.max(tolerance * said, least);
}

/** Installs packages into an empty project. Resolves with their number, and with the MB of their files; with undefined if the registry does not answer. */
async function measure(specs, tarballs) {
  const folder = join(work, specs.replaceAll(/\W+/g, "-"));
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), "{}");
  const wanted = specs.split(" ").map((spec) => tarballs[spec] ?? spec);
  const quiet = ["--prefer-offline", "--no-audit", "--no-fund", "--loglevel=error"];
  const retryDelays = ["--fetch-retry-mintimeout=1000", "--fetch-retry-maxtimeout=5000"];
  const options = { show: false, cwd: folder };
  const { status, output } = await run("npm", ["install", ...quiet, ...retryDelays, ...wanted], options);
  if (status !== 0 && unreachable.test(output)) return undefined;
  if (status !== 0) throw new Error(`npm install ${specs}\n${output}`);
  const lock = JSON.parse(readFileSync(join(folder, "package-lock.json"), "utf8"));
  const installed = join(folder, "node_modules");
  const sizes = readdirSync(installed, { recursive: true }).map((file) => lstatSync(join(installed, file)));
  const bytes = sizes.reduce((sum, entry) => sum + (entry.isFile() ? entry.size : 0), 0);
  rmSync(folder, { recursive: true, force: true });
  return { count: Object.keys(lock.packages).length - 1, size: Number((bytes / 1e6).toFixed(1)) };
}
