import type { Stats } from "node:fs";
import { dirname } from "node:path";
import { LockConfigError } from "@dlock/core";
import { acceptedFile } from "./failure.js";
import type { FileSource } from "./file-source.js";
import { inaccessibleFile, isMounted, statsOf } from "./file.js";

/** Bits in the mode of a file: sticky, setgid, and read and write for others. */
const [sticky, groupOfFolder, everybody] = [0o1000, 0o2000, 0o006];

/**
 * Throws `LockConfigError` for a file that this user may not write, or not share. To be called before anything of the file is read: SQLite
 * then creates files beside it, which belong to this user, and keep the owner out for as long as they are there.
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
      `a file in a mounted folder: ${file} is mounted alone, and SQLite keeps a part of its data in files beside it`,
    );
  }
  // The system checks the rights of the real user: where the effective one is another, that says nothing.
  if (process.getuid?.() === user && inaccessibleFile(file) !== undefined) refuse(acceptedFile(file, "READONLY"));
  // As root, SQLite gives those files to the owner.
  if (user === undefined || user === 0 || user === found.uid) return;
  const folder = dirname(file);
  if (directory.mode & sticky && user !== directory.uid) {
    refuse(
      `a file of this user, or in another directory: in ${folder} nobody may remove what others made, and SQLite keeps files beside ${file}`,
    );
  }
  if (isSharedByGroup(found) && groupOfNew(directory) !== found.gid) {
    refuse(
      `a directory whose new files belong to the group of ${file}, since SQLite keeps files beside it: chgrp ${found.gid} ${folder} && chmod g+s ${folder}`,
    );
  }
}

function isSharedByGroup({ mode, gid }: Stats): boolean {
  return (mode & everybody) !== everybody && process.getgroups?.().includes(gid) === true;
}

/** Systems on which new files always have the group of the folder. */
const ofFolder = ["darwin", "freebsd", "openbsd", "netbsd"];

function groupOfNew({ mode, gid }: Stats): number | undefined {
  return mode & groupOfFolder || ofFolder.includes(process.platform) ? gid : process.getegid?.();
}
