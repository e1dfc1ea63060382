import { constants, existsSync } from "node:fs";
import { basename } from "node:path";
import { isatty } from "node:tty";
import { accessModeOf, targetsOf } from "./descriptors.js";
import { hasVariable, readProcessFile } from "./process-table.js";

const nohup = "/usr/bin/nohup";

/**
 * Returns true if dlock was started with SIGHUP ignored. Node resets all signal dispositions before it runs any
 * JavaScript, so this has to infer it from the side effects of `nohup`.
 */
export function isUnderNohup(): boolean {
  return parentIgnoresHangup() || shellStartedNohup() || nohupReplacedTerminal();
}

/**
 * Wraps a command line so that the command runs with SIGHUP ignored. The wrapper uses `exec`, so it adds no process.
 */
export function ignoringHangup(argv: readonly string[]): readonly string[] {
  // nohup is preferred because a shell drops environment variables with unusual names. But nohup redirects any standard
  // stream that is a terminal, so the shell is used in that case.
  const canUseNohup = existsSync(nohup) && ![0, 1, 2].some((fd) => isatty(fd));
  if (!canUseNohup) return ["/bin/sh", "-c", 'trap "" HUP; exec "$@"', "dlock", ...argv];
  // Pass `--` only when necessary: BusyBox's nohup, as on Alpine, treats it as the program name.
  return argv[0]?.startsWith("-") ? [nohup, "--", ...argv] : [nohup, ...argv];
}

/** Reads the parent's mask of ignored signals, in which SIGHUP is the lowest bit. */
function parentIgnoresHangup(): boolean {
  const [, mask = "0"] = /^SigIgn:\s*(\w+)/m.exec(readProcessFile(process.ppid, "status")) ?? [];
  return (BigInt(`0x${mask}`) & 1n) === 1n;
}

/**
 * bash, zsh and ksh set `$_` to the program that they start. If the parent's environment has the same value, dlock only
 * inherited it, and it describes how the parent was started.
 */
function shellStartedNohup(): boolean {
  const program = process.env["_"] ?? "";
  return basename(program) === "nohup" && !hasVariable(process.ppid, `_=${program}`);
}

/** When run from a terminal, nohup replaces stdin with a write-only `/dev/null`, and stdout with `nohup.out`. */
function nohupReplacedTerminal(): boolean {
  const targets = targetsOf(process.pid);
  const hasUnreadableInput = targets.get(0) === "/dev/null" && accessModeOf(0) === constants.O_WRONLY;
  return hasUnreadableInput || basename(targets.get(1) ?? "") === "nohup.out";
}
