import { open as openSound } from "./socket-peer.mjs";

/** Opened by a spawned holder: locks of its own, and an error that nobody catches, a little later or at once. */
export async function open(path, how) {
  if (how === "does not open") throw new Error("oh");
  if (how.endsWith("swallows")) {
    for (const event of ["uncaughtException", "unhandledRejection"]) process.on(event, () => {});
  }
  const peer = await openSound(path);
  setTimeout(how.startsWith("throws") ? throwing : rejecting, 5);
  return peer;
}

function throwing() {
  culprit();
}

async function rejecting() {
  culprit();
}

function culprit() {
  throw new Error("oh");
}
