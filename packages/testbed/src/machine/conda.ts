import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { findCommand } from "./find-command.js";

/** Root runs servers as an unprivileged user, who cannot read root's home directory. */
const folder = process.getuid?.() === 0 ? "/opt/dlock-testbed" : join(homedir(), ".cache", "dlock-testbed");

/** Returns true if packages of conda-forge can be installed. */
export function hasConda(): boolean {
  return findCommand("micromamba") !== undefined && findCommand("flock") !== undefined;
}

/** Returns the path that a program has after `installWithConda` of its package. */
export function condaProgram(name: string, program: string): string {
  return join(folder, name, "bin", program);
}

/** Installs a package of conda-forge into a folder of its own, and changes nothing else on the machine. */
export async function installWithConda(name: string): Promise<void> {
  process.stderr.write(`dlock testbed: no ${name} on this machine, installing it from conda-forge into ${folder}\n`);
  mkdirSync(folder, { recursive: true });
  // Several test processes may miss the program at the same time. The link appears only when the installation is whole.
  const script = `[ -e "$1" ] && exit
    rm -rf "$1.env"
    micromamba create --yes --quiet --prefix "$PWD/$1.env" --override-channels -c conda-forge "$1" && ln -s "$1.env" "$1"`;
  const { status, stderr } = spawnSync("flock", [`${name}.lock`, "sh", "-c", script, "sh", name], {
    cwd: folder,
    encoding: "utf8",
    timeout: 600_000,
    stdio: ["ignore", "ignore", "pipe"],
  });
  if (status !== 0) throw new Error(`micromamba could not install ${name}:\n${stderr.trim()}`);
}
