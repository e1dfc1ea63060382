//   npm run pack                       writes the tarballs of all published packages
//   npm run pack FOLDER [PACKAGE...]   installs core and these packages in the project in FOLDER
import { rmSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { root } from "../run.mjs";
import { pack, published } from "./tarballs.mjs";
import { installInto } from "./vendor.mjs";

const example = "npm run pack ../shop redis cli";
/** The adapter for each name of a server or a driver that users try instead. */
const adapters = [
  [/^(?:postgres|pg|mysql|maria|sqlite|libsql)/i, "sql"],
  [/^(?:valkey|ioredis|iovalkey)/i, "redis"],
  [/^mongo/i, "mongodb"],
];
// pnpm passes on the `--` that npm drops.
const [folder, ...packages] = process.argv.slice(2).filter((argument) => argument !== "--");
try {
  console.log(await (folder === undefined ? packAll() : packForProject()));
} catch (error) {
  console.error(`dlock: ${error.message}`);
  process.exitCode = 1;
}

async function packAll() {
  const tarballs = join(root, "tarballs");
  // `tarballs/*.tgz` must not match a tarball of an earlier version.
  rmSync(tarballs, { recursive: true, force: true });
  await pack(tarballs);
  return `The tarballs are in ${tarballs}. To install packages in a project, name its folder and them: ${example}`;
}

function packForProject() {
  // npm runs a script in the root of the clone, but the user means a path from where the command was typed.
  const project = resolve(process.env.INIT_CWD ?? ".", folder);
  if (`${project}${sep}`.startsWith(`${root}${sep}`)) {
    throw new Error(`${project} is inside dlock's clone. Name your project's folder first, as in: ${example}`);
  }
  const names = packages.map((name) => name.replace(/^@dlock\//, ""));
  const unknown = names.find((name) => !published.includes(name));
  if (unknown !== undefined) {
    const [, adapter] = adapters.find(([pattern]) => pattern.test(unknown)) ?? [];
    const advice = adapter === undefined ? "" : ` The adapter for it is "${adapter}".`;
    const packageList = published.join(", ");
    throw new Error(`"${unknown}" is none of dlock's packages: ${packageList}.${advice} Install a driver afterwards.`);
  }
  return installInto(project, names, pack);
}
