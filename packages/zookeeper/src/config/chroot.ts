import { LockConfigError } from "@dlock/core";
import { isValidChroot } from "./url.js";

/** Where a provider keeps its locks. */
export interface Chroot {
  /** The absolute path, or `""` for the root. */
  readonly path: string;
  /** The message of `NO_CHROOT`, if the locks have no path of their own. */
  readonly warning: string | undefined;
}

const howToMove =
  "Processes with different paths do not exclude each other, so stop all of them for the change, or roll it out with migrate";

/**
 * Appends the option `chroot` to `base`, the chroot of the URL or the client. Throws a `LockConfigError` if the option
 * is invalid. A poor location only gets a warning, because a new default would allow two holders during an upgrade.
 */
export function resolveChroot(base: string, option: unknown, isFromClient: boolean): Chroot {
  const path = option === undefined ? base : joinPath(base, option);
  const problems: string[] = [];
  if (isFromClient && option === undefined) {
    problems.push(
      `the locks share ${path || "/"} with the application's nodes, so a lock can add children to a node of the same name, or cause it to be deleted`,
    );
  }
  if (path === "") {
    problems.push(
      "without a chroot every key is a top-level node, whose metrics stay in ZooKeeper's memory until it restarts",
    );
  }
  if (problems.length === 0) return { path, warning: undefined };
  const remedy = isFromClient
    ? 'Give the locks their own path: zookeeperProvider(client, { chroot: "/locks" })'
    : "Add a chroot such as /locks to the URL";
  return { path, warning: `${problems.join("; ")}. ${remedy}. ${howToMove}` };
}

function joinPath(base: string, option: unknown): string {
  if (typeof option === "string" && option.startsWith("/")) {
    const path = base + option.replace(/\/$/, "");
    if (isValidChroot(path.split("/").slice(1))) return path;
  }
  throw new LockConfigError("chroot", option, 'a ZooKeeper path such as "/locks", outside of /zookeeper');
}
