import type { ChildProcess } from "node:child_process";
import type { TestContext } from "vitest";

/** Skips a test of file permissions if it would have to run as root, which ignores them. */
export function skipIfStuckAsRoot({ skip }: TestContext): void {
  if (process.getuid?.() !== 0) return;
  try {
    process.setuid?.(0);
  } catch {
    skip("this Node, such as that of Debian 13, refuses process.setuid, and root ignores file permissions");
  }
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
