import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";

/** Software to install, and the Debian packages that provide it. */
interface MissingSoftware {
  readonly backend: string;
  readonly packages: { readonly apt: readonly string[] };
}

const systemPath = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];
// Package scripts call these programs to enable and start their services.
const serviceCommands = [
  "deb-systemd-helper",
  "deb-systemd-invoke",
  "invoke-rc.d",
  "service",
  "systemctl",
  "update-rc.d",
];

/** Locked while apt-get runs, because several test processes may try to install a server at the same time. */
const lockFile = "/run/lock/dlock-apt.lock";

/**
 * Blocks while another test process installs packages, because a program appears before its package is ready to use.
 */
export function waitForApt(): void {
  if (existsSync(lockFile)) spawnSync("flock", ["--shared", lockFile, "true"]);
}

/** Returns true on Debian and its derivatives. */
export function hasApt(): boolean {
  return existsSync("/etc/debian_version") && existsSync("/usr/bin/apt-get");
}

/**
 * Installs packages without enabling or starting their services, by putting no-op service commands first on the path.
 */
export async function installWithApt({ backend, packages }: MissingSoftware): Promise<void> {
  const names = packages.apt;
  process.stderr.write(
    `dlock testbed: ${backend} is not installed; installing ${names.join(" ")} with apt-get (no service is enabled or started)\n`,
  );
  const folder = mkdtempSync(join(tmpdir(), "dlock-apt-"));
  try {
    const noop = join(folder, "idle");
    writeFileSync(noop, "#!/bin/sh\nexit 0\n");
    chmodSync(noop, 0o755);
    for (const name of serviceCommands) symlinkSync("idle", join(folder, name));
    const path = [folder, ...systemPath].join(delimiter);
    const install = [
      "install",
      "-y",
      "-qq",
      "--no-install-recommends",
      // The MariaDB and MySQL packages conflict, and installing one must not remove the other.
      "--no-remove",
      "-o",
      `DPkg::Path=${path}`,
      "-o",
      "DPkg::Lock::Timeout=120",
      ...names,
    ];
    if (aptGet(install, path).status === 0) return;
    // The package lists may be missing or stale, as in a fresh container.
    aptGet(["update", "-qq"], path);
    const { status, stderr } = aptGet(install, path);
    if (status !== 0) throw new Error(`apt-get could not install ${names.join(" ")}:\n${stderr.trim()}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function aptGet(args: readonly string[], path: string): { readonly status: number | null; readonly stderr: string } {
  const env = { ...process.env, PATH: path, DEBIAN_FRONTEND: "noninteractive" };
  mkdirSync(dirname(lockFile), { recursive: true });
  return spawnSync("flock", ["--no-fork", lockFile, "/usr/bin/apt-get", ...args], {
    env,
    encoding: "utf8",
    timeout: 300_000,
    stdio: ["ignore", "ignore", "pipe"],
  });
}
