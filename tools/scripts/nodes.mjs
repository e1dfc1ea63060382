// Runs the tests on the later versions of Node, which come from the registry. The arguments are for Vitest.
import { npx, say } from "./prepare.mjs";

for (const node of ["node@22", "node@24", "node@26"]) {
  say(`test under ${node}`);
  const { status } = await npx(node, ["node", "node_modules/vitest/vitest.mjs", "run", ...process.argv.slice(2)]);
  if (status !== 0) process.exitCode = 1;
}
