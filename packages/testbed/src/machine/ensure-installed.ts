import { existsSync } from "node:fs";
import { hasApt, installWithApt, waitForApt } from "./apt.js";

/** Software other than a backend's server that Debian packages provide. */
export interface InstallableSoftware {
  readonly name: string;
  /** Absolute paths of files that exist once the software is installed. */
  readonly files: readonly string[];
  readonly apt: readonly string[];
}

const missingFile = ({ files }: InstallableSoftware): string | undefined => files.find((file) => !existsSync(file));

/** Installs missing software when running as root on Debian or Ubuntu. Elsewhere, rejects with the command to run. */
export async function ensureInstalled(software: InstallableSoftware): Promise<void> {
  const { name, apt } = software;
  waitForApt();
  const missing = missingFile(software);
  if (missing === undefined) return;
  const command = `apt-get install --no-install-recommends ${apt.join(" ")}`;
  if (!hasApt()) {
    throw new Error(`${name} is missing, and this test needs Debian's packages. On Debian, run: ${command}`);
  }
  if (process.getuid?.() !== 0) {
    throw new Error(`${name} is not installed (${missing} is missing). Run: sudo ${command}`);
  }
  await installWithApt({ backend: name, packages: { apt } });
  const stillMissing = missingFile(software);
  if (stillMissing !== undefined) throw new Error(`Installed ${apt.join(" ")}, but ${stillMissing} is still missing.`);
}
