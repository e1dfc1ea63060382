import { existsSync } from "node:fs";
import { hasApt, installWithApt, waitForApt } from "./apt.js";

/** Software that is not a server and comes in Debian packages. */
export interface InstallableSoftware {
  readonly name: string;
  /** Absolute paths of files that exist when it is installed. */
  readonly files: readonly string[];
  readonly apt: readonly string[];
}

const missingFile = ({ files }: InstallableSoftware): string | undefined => files.find((file) => !existsSync(file));

/** Installs the software if it is missing and we are root on Debian or Ubuntu. Otherwise rejects with a message that says which command to run. */
export async function ensureInstalled(software: InstallableSoftware): Promise<void> {
  const { name, apt } = software;
  waitForApt();
  const first = missingFile(software);
  if (first === undefined) return;
  const line = `apt-get install --no-install-recommends ${apt.join(" ")}`;
  if (!hasApt()) throw new Error(`${name} is taken from Debian's packages, and this is no Debian; there: ${line}`);
  if (process.getuid?.() !== 0) throw new Error(`there is no ${name} (no ${first}); run: sudo ${line}`);
  await installWithApt({ backend: name, packages: { apt } });
  const left = missingFile(software);
  if (left !== undefined) throw new Error(`${apt.join(" ")} brought no ${left}`);
}
