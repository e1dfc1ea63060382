// The first step of a package's `build`. It lets `pnpm --filter NAME build` work in a fresh clone, where the packages
// that NAME imports have no declarations yet. Under turbo they are already built.
import { readFileSync } from "node:fs";
import { run } from "../run.mjs";

if (process.env.TURBO_HASH === undefined) {
  const { name } = JSON.parse(readFileSync("package.json", "utf8"));
  const { status, output } = await run("turbo", ["run", "build", `--filter=${name}^...`], { show: false });
  if (status !== 0) console.error(output);
  process.exitCode = status;
}
