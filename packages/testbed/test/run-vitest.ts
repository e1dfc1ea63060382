import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { onTestFinished } from "vitest";

const dist = join(import.meta.dirname, "../dist");
const modules = join(import.meta.dirname, "../../../node_modules");

/** Runs a test file of its own with Vitest, as the tests of this repository run. The verdict ends with "; the rest". */
export async function runVitest(
  body: string,
  variables: Readonly<Record<string, string>> = {},
  ...flags: readonly string[]
): Promise<{ readonly status: number | null; readonly output: string }> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "dlock-vitest-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(modules, join(folder, "node_modules"));
  writeFileSync(join(folder, "it.test.mjs"), body);
  // The second one ends first, which can leave a child time to die after the last file.
  writeFileSync(
    join(folder, "wait.mjs"),
    "export const teardown = () => new Promise((resolve) => setTimeout(resolve, process.env.TEARDOWN_MS));",
  );
  const project = {
    name: "quick",
    setupFiles: ["vitest-uncaught.js", "vitest-rejections.js", "vitest-virtual-time.js"].map((name) =>
      join(dist, name),
    ),
    pool: "forks",
    retry: { count: 0 },
    env: { DLOCK_PACE: "1" },
  };
  const test = { globalSetup: [join(dist, "vitest.js"), join(folder, "wait.mjs")], projects: [{ test: project }] };
  writeFileSync(
    join(folder, "vitest.config.mjs"),
    `const { planRun, Verdict } = await import(${JSON.stringify(pathToFileURL(join(dist, "vitest-config.js")))});
    await planRun(process.argv.slice(2));
    const test = ${JSON.stringify(test)};
    // Vite would need seconds to transform the built packages.
    test.server = test.projects[0].test.server = { deps: { external: [/packages.[a-z]+.dist.(?!vitest-[a-z-]+[.]js)/] } };
    export default { test: { ...test, reporters: ["default", new Verdict("the rest")] } };`,
  );
  const vitest = join(modules, "vitest/vitest.mjs");
  const env = { ...process.env, NODE_OPTIONS: "", NO_COLOR: "1", DLOCK_TEST_BACKENDS: "none", ...variables };
  const child = fork(vitest, ["run", "--root", folder, ...flags], { env, execArgv: [], silent: true });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (chunk) => (output += String(chunk)));
  const [status] = (await once(child, "close")) as [number | null];
  return { status, output };
}
