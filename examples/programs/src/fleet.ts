// Twelve mailboxes each need one worker. The fleet that runs them grows, is deployed, and loses a process.
import cluster, { type Worker } from "node:cluster";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { aborted, isDeepStrictEqual } from "node:util";
import { createLocks, type Locks } from "@dlock/core";
import { leader, leadEach } from "@dlock/core/recipes";
import { lockUrl } from "./lock-url.ts";

const mailboxes: readonly string[] = "ada ben cho dev eva fay gus hal ida joe kim lou".split(" ");
/** The default of 15 seconds would make you wait longer for each step. */
const ttl = 3_000;

/** This is all that a process of your service needs. */
async function serve(locks: Locks, owner: string): Promise<void> {
  const shutDown = (): void => void locks.close({ grace: 5_000 });
  process.on("SIGINT", shutDown).on("SIGTERM", shutDown);
  await leadEach(locks, "sync", { keys: mailboxes, owner, ttl }, async (term) => {
    // A real task would sync its mailbox, which is its second argument, until the signal aborts.
    await aborted(term.signal, term);
  });
}

/** Starts and stops the processes, as a platform would. */
async function operate(locks: Locks): Promise<void> {
  const fleet = new Map<string, Worker>();
  const start = (owner: string): void => void fleet.set(owner, cluster.fork({ OWNER: owner }));
  const stop = async (owner: string, signal: NodeJS.Signals): Promise<void> => {
    const worker = fleet.get(owner);
    fleet.delete(owner);
    if (worker?.process.kill(signal)) await once(worker, "exit");
  };
  const report = async (title: string): Promise<void> => {
    const shares = await settledShares(locks, [...fleet.keys()]);
    console.log(title);
    for (const [owner, share] of shares) console.log(`  ${owner}: ${share.join(" ")}`);
  };

  start("old-1");
  await report("One process leads everything:");
  start("old-2");
  start("old-3");
  await report("The fleet grows to three:");
  for (const number of [1, 2, 3]) {
    start(`new-${number}`);
    await settledShares(locks, [...fleet.keys()]);
    await stop(`old-${number}`, "SIGTERM");
  }
  await report("A rolling deploy has replaced them:");
  await stop("new-2", "SIGKILL");
  await report("new-2 has crashed:");
  await Promise.all([...fleet.keys()].map((owner) => stop(owner, "SIGTERM")));
}

/** Asks who leads each mailbox, until these processes lead them all and nothing moves any more. */
async function settledShares(locks: Locks, owners: readonly string[]): Promise<Map<string, string[]>> {
  let previous: Map<string, string[]> | undefined;
  for (let attempt = 0; attempt < 120; attempt++) {
    await sleep(500);
    const leaders = await Promise.all(mailboxes.map((mailbox) => leader(locks, `sync:${mailbox}`).current()));
    const shareOf = (owner: string): string[] => mailboxes.filter((_, index) => leaders[index]?.owner === owner);
    const shares = new Map(owners.map((owner) => [owner, shareOf(owner)]));
    const isComplete = [...shares.values()].flat().length === mailboxes.length;
    const isShared = shares.values().every(({ length }) => length > 0);
    if (isComplete && isShared && isDeepStrictEqual(shares, previous)) return shares;
    previous = shares;
  }
  throw new Error("The mailboxes were not spread within a minute. Is another copy of this example running?");
}

const locks = await createLocks(lockUrl);
await (cluster.isPrimary ? operate(locks) : serve(locks, process.env["OWNER"] ?? ""));
await locks.close();
process.disconnect?.();
