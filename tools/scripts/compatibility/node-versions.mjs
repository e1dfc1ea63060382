// Runs the tests on newer versions of Node, which it fetches from the npm registry. Arguments are passed to Vitest.
import { npx, logStep } from "../launch/prepare.mjs";

for (const node of ["node@22", "node@24", "node@26"]) {
  logStep(`testing on ${node}`);
  const { status } = await npx(node, ["node", "node_modules/vitest/vitest.mjs", "run", ...process.argv.slice(2)]);
  if (status !== 0) process.exitCode = 1;
}
