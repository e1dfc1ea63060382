// Takes one lock with dlock. The README has the arguments and the commands; the address is the argument of createLocks, as JSON.
import { readFile, writeFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { createLocks } from "@dlock/core";

const [kind, address, name, ttl] = process.argv.slice(2);
const locks = await createLocks(JSON.parse(address));
locks.on("warning", ({ code }) => console.log(`warning ${code}`));
const acquire = () => locks.acquire(name, { ttl: Number(ttl), mode: kind });
const now = () => process.hrtime.bigint();

async function count(counter, sections, rest) {
  for (let done = 0; done < sections; done++) {
    const asked = now();
    const lock = await acquire();
    const from = now();
    const found = Number((await readFile(counter, "utf8")) || -1);
    await setTimeout(1);
    await writeFile(counter, String(found + 1));
    console.log(`section ${asked} ${from} ${now()} ${lock.fencingToken} ${found}`);
    await lock.release();
    if (rest > 0) await setTimeout(rest);
  }
}

let held;
// It connects, as the other libraries have done by now.
await locks.inspect(name);
console.log("ready");
for await (const line of createInterface({ input: process.stdin })) {
  const [command, counter, threads, sections, rest] = line.split(" ");
  if (command === "acquire") {
    held = await acquire();
    console.log(`held ${now()} ${held.fencingToken}`);
  } else if (command === "release") {
    await held.release();
    console.log("released");
  } else {
    await Promise.all(Array.from({ length: Number(threads) }, () => count(counter, Number(sections), Number(rest))));
    console.log("counted");
  }
}
await locks.close();
