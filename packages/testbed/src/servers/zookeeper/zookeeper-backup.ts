import { execFile } from "node:child_process";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Server } from "../../engine/server.js";
import { sendCommand } from "./four-letter-commands.js";

interface Node {
  readonly port: number;
  readonly server: Server;
}

/**
 * Backs up the data of local servers. Resolves with a function that kills them and restarts them from the backup, and
 * that can be called more than once.
 */
export async function backUp(nodes: readonly Node[]): Promise<() => Promise<void>> {
  const folders = await Promise.all(nodes.map(dataFolder));
  const copies = folders.map((folder) => `${folder}-backup`);
  // Pause all servers so that their copies are consistent with each other.
  await Promise.all(nodes.map(({ server }) => server.pause()));
  try {
    await Promise.all(folders.map((folder, n) => copy(folder, copies[n] ?? "")));
  } finally {
    await Promise.all(nodes.map(({ server }) => server.resume()));
  }
  return async () => {
    await Promise.all(nodes.map(({ server }) => server.kill()));
    await Promise.all(folders.map((folder, n) => copy(copies[n] ?? "", folder)));
    await Promise.all(nodes.map(({ server }) => server.restart({ keepData: true })));
  };
}

async function copy(from: string, to: string): Promise<void> {
  await rm(join(to, "version-2"), { recursive: true, force: true });
  await mkdir(to, { recursive: true });
  // `cp -a` preserves ownership, which matters when the server runs as another user.
  await promisify(execFile)("cp", ["-a", join(from, "version-2"), to]);
}

/** Returns the server's working directory, where the testbed keeps its data. */
async function dataFolder({ port }: Node): Promise<string> {
  const [, folder] = /^dataDir=(\S+?)\/\.\//m.exec(await sendCommand("conf", port)) ?? [];
  if (folder === undefined) throw new Error(`The server on port ${port} did not report its data directory.`);
  return folder;
}
