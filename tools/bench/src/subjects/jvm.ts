import { spawn } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { LoadSample } from "../worker/measuring-window.js";
import type { ConnectForeignLoad, ForeignSubject } from "./subject.js";

/** The locks that Load.java supports. */
type JvmLock = "curator" | "redisson" | "redisson-fair";

/** The path is relative to the built program in dist. */
const folder = fileURLToPath(new URL("../java/", import.meta.url));
const jars = join(folder, "target", "dependency");

/** Returns a JVM lock as a subject, or no subject until `mvn -f tools/bench/java` has fetched the libraries. */
export function onJvm(name: string, lock: JvmLock): readonly ForeignSubject[] {
  return existsSync(jars) ? [{ name, kind: "peer", start: () => start(lock) }] : [];
}

/** Returns the name and version of each library that is measured on a JVM. */
export function jvmVersions(): readonly string[] {
  return (existsSync(jars) ? readdirSync(jars) : []).flatMap(
    (jar) => /^(redisson|curator-recipes)-([\d.]+)\.jar$/.exec(jar)?.slice(1).join(" ") ?? [],
  );
}

/** The JVM stays alive as long as this process. It runs the callers itself, so no lock waits for this process. */
function start(lock: JvmLock): ConnectForeignLoad {
  const args = ["-cp", join(jars, "*"), join(folder, "Load.java")];
  const jvm = spawn("java", args, { stdio: ["pipe", "pipe", "inherit"] });
  const replies = createInterface({ input: jvm.stdout })[Symbol.asyncIterator]();
  const send = async (...fields: readonly (string | number | boolean)[]): Promise<string> => {
    jvm.stdin.write(`${fields.join(" ")}\n`);
    const reply = await replies.next();
    if (reply.done) throw new Error("The JVM has exited.");
    return reply.value;
  };
  return async ({ url, key, work: { clients = 1, callers, keys, holdMs = 0 } }) => {
    await send("connect", lock, url, key, clients, callers, keys, holdMs);
    return {
      run: async ({ rampUpMs, windowMs }) =>
        JSON.parse(await send("run", Math.round(rampUpMs), Math.round(windowMs))) as LoadSample,
      disconnect: () => send("disconnect"),
    };
  };
}
