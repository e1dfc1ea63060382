import type { ChildProcess } from "node:child_process";
import type { TestContext } from "vitest";

/** Returns true for a root that can become another user. The Node of Debian 13 refuses that. */
export function canSwitchUser(): boolean {
  if (process.getuid?.() !== 0) return false;
  try {
    process.setuid?.(0);
    return true;
  } catch {
    return false;
  }
}

/** Skips a test of file permissions if it would have to run as root. */
export function skipIfStuckAsRoot({ skip }: TestContext): void {
  skip(process.getuid?.() === 0 && !canSwitchUser(), "this Node refuses process.setuid, and root ignores permissions");
}

/** Resolves with the child's next message. Rejects if the child ends first, so that the test does not hang. */
export function nextMessage(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const onDisconnect = (): void => reject(new Error("the child process ended without a message"));
    child.once("disconnect", onDisconnect).once("message", (message) => {
      child.off("disconnect", onDisconnect);
      resolve(message);
    });
  });
}
