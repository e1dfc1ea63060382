// An instance of a service that reads one tick per line from stdin. Its job runs until the line "finish".
import { createInterface } from "node:readline";
import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";

const now = Date.now;
Date.now = () => now() + Number(process.env.CLOCK ?? 0);
const locks = await createLocks(undefined, { owner: process.env.OWNER });
locks.on("tickEnded", ({ outcome }) => console.log(outcome));

let finish = () => {};
function job() {
  console.log("begins");
  return new Promise((resolve) => (finish = resolve));
}
const stop = () => void locks.close({ grace: 60_000 }).then(() => process.stdin.destroy());
createInterface(process.stdin).on("line", (line) => {
  if (line === "finish") return finish();
  const { period, ttl, stops } = JSON.parse(line);
  void once(locks, "job", { next: new Date(Date.now() + period), ttl }, job);
  // This simulates a SIGTERM that arrives while the request is in flight.
  if (stops) stop();
});
console.log("ready");
