import { constants, existsSync } from "node:fs";
import { basename } from "node:path";
import { isatty } from "node:tty";
import { accessModeOf, targetsOf } from "./descriptors.js";
import { hasVariable, readProcessFile } from "./process-table.js";

const nohup = "/usr/bin/nohup";

/**
 * Returns true if dlock was started with SIGHUP ignored. Node resets all signals before it runs any JavaScript, so
 * this relies on the traces that `nohup` leaves.
 */
export function isUnderNohup(): boolean {
  return parentIgnoresHangup() || shellStartedNohup() || nohupReplacedTerminal();
}

/** Returns a command line that becomes the given one, in the same process, with SIGHUP ignored. */
export function ignoringHangup(argv: readonly string[]): readonly string[] {
  // nohup would redirect a terminal. The shell is the second choice, because it drops variables with unusual names.
  const canUseNohup = existsSync(nohup) && ![0, 1, 2].some((fd) => isatty(fd));
  if (!canUseNohup) return ["/bin/sh", "-c", 'trap "" HUP; exec "$@"', "dlock", ...argv];
  // The nohup of BusyBox, as on Alpine, takes `--` for the name of the program.
  return argv[0]?.startsWith("-") ? [nohup, "--", ...argv] : [nohup, ...argv];
}

/** SIGHUP is the lowest bit of the mask. */
function parentIgnoresHangup(): boolean {
  const [, mask = "0"] = /^SigIgn:\s*(\w+)/m.exec(readProcessFile(process.ppid, "status")) ?? [];
  return (BigInt(`0x${mask}`) & 1n) === 1n;
}

/** bash, zsh and ksh put the program that they start into `_`. If the parent has that value too, it is about the parent. */
function shellStartedNohup(): boolean {
  const program = process.env["_"] ?? "";
  return basename(program) === "nohup" && !hasVariable(process.ppid, `_=${program}`);
}

/** In place of a terminal, nohup opens `/dev/null` for writing as stdin, and `nohup.out` as stdout. */
function nohupReplacedTerminal(): boolean {
  const targets = targetsOf(process.pid);
  const hasUnreadableInput = targets.get(0) === "/dev/null" && accessModeOf(0) === constants.O_WRONLY;
  return hasUnreadableInput || basename(targets.get(1) ?? "") === "nohup.out";
}
