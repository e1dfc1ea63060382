import type { Stats } from "node:fs";
import { dirname } from "node:path";
import { LockConfigError } from "@dlock/core";
import { acceptedFile } from "./failure.js";
import type { FileSource } from "./file-source.js";
import { inaccessibleFile, isMounted, statsOf } from "./file.js";

/** File mode bits: sticky, setgid, and read and write permission for others. */
const [sticky, setgid, othersReadWrite] = [0o1000, 0o2000, 0o006];

/**
 * Throws `LockConfigError` if this user cannot write the file or cannot safely share it with its owner. Call it before
 * reading from the file: even a read makes SQLite create `-wal` and `-shm` files that belong to this user, which lock
 * the owner out for as long as they exist.
 */
export function checkAccess({ field }: FileSource, file: string): void {
  const [found, directory] = [statsOf(file), statsOf(dirname(file))];
  const user = process.geteuid?.();
  if (found === undefined || directory === undefined) return;
  const refuse = (accepted: string) => {
    throw new LockConfigError(field, file, accepted);
  };
  if (isMounted(file)) {
    refuse(
      `a file in a mounted folder: ${file} is mounted on its own, but SQLite keeps part of its data in files beside it. Mount the folder instead`,
    );
  }
  // access(2) checks the real user ID, so its result is meaningless if the effective user ID differs.
  if (process.getuid?.() === user && inaccessibleFile(file) !== undefined) refuse(acceptedFile(file, "READONLY"));
  // When running as root, SQLite assigns the `-wal` and `-shm` files to the database's owner.
  if (user === undefined || user === 0 || user === found.uid) return;
  const folder = dirname(file);
  if (directory.mode & sticky && user !== directory.uid) {
    refuse(
      `a file that this user owns, or one in another directory: the sticky bit of ${folder} stops users from removing each other's files, and SQLite keeps files beside ${file}`,
    );
  }
  if (isSharedByGroup(found) && groupOfNewFiles(directory) !== found.gid) {
    refuse(
      `a directory whose new files belong to the group of ${file}, since SQLite keeps files beside it: chgrp ${found.gid} ${folder} && chmod g+s ${folder}`,
    );
  }
}

function isSharedByGroup({ mode, gid }: Stats): boolean {
  return (mode & othersReadWrite) !== othersReadWrite && process.getgroups?.().includes(gid) === true;
}

/** The platforms on which new files always inherit their directory's group. */
const groupInheritingPlatforms = ["darwin", "freebsd", "openbsd", "netbsd"];

function groupOfNewFiles({ mode, gid }: Stats): number | undefined {
  return mode & setgid || groupInheritingPlatforms.includes(process.platform) ? gid : process.getegid?.();
}
