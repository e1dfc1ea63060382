import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root, run } from "../run.mjs";

/** The folders in `packages` that are published, each after those that it imports. */
export const published = ["core", "conformance", "redis", "sql", "zookeeper", "mongodb", "nestjs", "cli"];

/** Packs the built packages into a folder. Resolves with the path of each tarball, by the folder of its package. */
export async function pack(folder, names = published) {
  const tarballs = {};
  for (const name of names) {
    const cwd = join(root, "packages", name);
    // A user's `ignore-scripts` is meant for dependencies. Without our own `prepack`, the tarball would be incomplete.
    const args = ["pack", "--config.ignore-scripts=false", "--pack-destination", folder];
    const { status, output } = await run("pnpm", args, { show: false, cwd });
    if (status !== 0) throw new Error(`@dlock/${name} was not packed:\n${output}`);
    const { version } = JSON.parse(readFileSync(join(cwd, "package.json"), "utf8"));
    tarballs[name] = join(folder, `dlock-${name}-${version}.tgz`);
  }
  return tarballs;
}

/** Like `pack`, but resolves with the `dependencies` of an application that installs the tarballs. */
export async function packInto(folder, names) {
  const tarballs = Object.entries(await pack(folder, names));
  return Object.fromEntries(tarballs.map(([name, path]) => [`@dlock/${name}`, `file:${path}`]));
}
