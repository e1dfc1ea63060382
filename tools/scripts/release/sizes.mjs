// Measures what each row in the tables of the packages' READMEs installs, and writes the figures there.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, lstatSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { update } from "../generate/generated-file.mjs";
import { packInto } from "../build/tarballs.mjs";
import { root, run } from "../run.mjs";

const names = ["core", "redis", "sql", "zookeeper", "mongodb", "nestjs", "cli"];
const line = /^(\| (`@dlock\/[^|]+`) +\| +)\d+( +\| +)[\d.]+ MB/gm;

const work = mkdtempSync(join(tmpdir(), "dlock-sizes-"));
try {
  const tarballs = await packInto(work, names);
  for (const name of names) {
    const file = join(root, "packages", name, "README.md");
    const text = readFileSync(file, "utf8");
    const measured = new Map();
    for (const [, , specs] of text.matchAll(line)) measured.set(specs, await measure(specs, tarballs));
    const updated = text.replaceAll(line, (_, start, specs, between) => {
      const { count, size } = measured.get(specs);
      return `${start}${count}${between}${size} MB`;
    });
    await update(file, () => updated);
  }
} finally {
  rmSync(work, { recursive: true, force: true });
}

/** Installs packages into an empty project. Resolves with their number, and with the MB of their files. */
async function measure(specs, tarballs) {
  const folder = join(work, specs.replaceAll(/\W+/g, "-"));
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), "{}");
  const wanted = specs
    .replaceAll("`", "")
    .split(", ")
    .map((spec) => tarballs[spec] ?? spec);
  const quiet = ["--prefer-offline", "--no-audit", "--no-fund", "--loglevel=error"];
  const options = { show: false, cwd: folder };
  const { status, output } = await run("npm", ["install", ...quiet, ...wanted], options);
  if (status !== 0) throw new Error(`npm install ${wanted.join(" ")}\n${output}`);
  const lock = JSON.parse(readFileSync(join(folder, "package-lock.json"), "utf8"));
  const installed = join(folder, "node_modules");
  const sizes = readdirSync(installed, { recursive: true }).map((file) => lstatSync(join(installed, file)));
  const bytes = sizes.reduce((sum, entry) => sum + (entry.isFile() ? entry.size : 0), 0);
  rmSync(folder, { recursive: true, force: true });
  return { count: Object.keys(lock.packages).length - 1, size: Number((bytes / 1e6).toFixed(1)) };
}
