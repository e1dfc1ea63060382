import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { LoadSample } from "../worker/measuring-window.js";
import type { ForeignSubject, RunForeignLoad } from "./subject.js";

/** The locks that Load.java knows. */
type JvmLock = "curator" | "redisson" | "redisson-fair";

/** Beside the built program. */
const folder = fileURLToPath(new URL("../java/", import.meta.url));
const jars = join(folder, "target", "dependency");

/** Returns a lock on a JVM as a subject; none until `mvn -f tools/bench/java` has fetched the libraries. */
export function onJvm(name: string, lock: JvmLock): readonly ForeignSubject[] {
  return existsSync(jars) ? [{ name, kind: "peer", start: () => start(lock) }] : [];
}

/** Returns the name and version of each library that is measured on a JVM. */
export function jvmVersions(): readonly string[] {
  return (existsSync(jars) ? readdirSync(jars) : []).flatMap(
    (jar) => /^(redisson|curator-recipes)-([\d.]+)\.jar$/.exec(jar)?.slice(1).join(" ") ?? [],
  );
}

/** The JVM lives as long as this process and gets warm. It does the whole work, so that no lock waits for this process. */
async function start(lock: JvmLock): Promise<RunForeignLoad> {
  const args = ["-cp", join(jars, "*"), join(folder, "Load.java")];
  const jvm = spawn("java", args, { stdio: ["pipe", "pipe", "inherit"] });
  const answers = createInterface({ input: jvm.stdout });
  const ended = once(jvm, "close").then(([status]): never => {
    throw new Error(`java ended with ${status}`);
  });
  // Only a measurement has to hear of it.
  ended.catch(() => {});
  return async (url, { clients = 1, callers, keys, hold = 0 }, key, { warmUp, length }) => {
    const job = [lock, url, key, clients, callers, keys === "one", hold, Math.round(warmUp), Math.round(length)];
    jvm.stdin.write(`${job.join(" ")}\n`);
    const [answer] = (await Promise.race([once(answers, "line"), ended])) as [string];
    return JSON.parse(answer) as LoadSample;
  };
}
