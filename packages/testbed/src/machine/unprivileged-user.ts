import { spawnSync } from "node:child_process";

/** The user and the group that a process runs as. */
export interface User {
  readonly uid: number;
  readonly gid: number;
}

/** Returns the first of `names` that is an existing non-root user. Throws if none is. */
export function unprivilegedUser(names: readonly string[]): User {
  for (const name of names) {
    const [uid, gid] = ["-u", "-g"]
      .map((flag) => spawnSync("id", [flag, name], { encoding: "utf8" }))
      .map((id) => (id.status === 0 ? Number(id.stdout) : 0));
    if (uid && gid) return { uid, gid };
  }
  throw new Error(`The testbed does not run servers as root. Create one of these users: ${names.join(", ")}.`);
}
