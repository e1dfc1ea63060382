// Linux distributions ship an older Node than dlock requires, so the launcher fetches one. The files that it imports
// up front therefore have to run on Node 20.19.
import { delimiter, dirname } from "node:path";
import { run } from "../run.mjs";
import { explain, logStep, manifest, npx, PreparationError } from "./prepare.mjs";

const required = Number(/\d+/.exec(manifest.engines.node)[0]);

export const isNodeTooOld = Number.parseInt(process.versions.node, 10) < required;

/** Runs the current command again on the required Node from the npm registry. Resolves with its exit status. */
export async function rerunOnRequiredNode() {
  const spec = `node@${required}`;
  logStep(`getting ${spec}, because this is Node ${process.versions.node}`);
  const locate = () => npx(spec, ["node", "-p", "`${process.version} ${process.execPath}`"], { show: false });
  let { output } = await locate();
  if (output.includes("libatomic.so")) {
    await installLibatomic();
    ({ output } = await locate());
  }
  const node = new RegExp(`^v${required}\\.\\S+ (.+)$`, "m").exec(output)?.[1];
  if (node === undefined) throw new PreparationError(explain(`${spec} could not be fetched`, output));
  const env = { PATH: [dirname(node), process.env.PATH].join(delimiter) };
  return (await run(node, process.argv.slice(1), { env, cwd: process.cwd() })).status;
}

/** Node's own builds need this library, which a minimal Debian lacks. Only root can install it. */
async function installLibatomic() {
  const command = "apt-get update && apt-get install -y libatomic1";
  logStep("installing libatomic1");
  const { status } = await run("sh", ["-c", command], { show: false, env: { DEBIAN_FRONTEND: "noninteractive" } });
  if (status !== 0) throw new PreparationError(`Node ${required} needs libatomic1. As root, run: ${command}`);
}
