import { fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Environment } from "../environments/environment.js";
import { now } from "../history/event.js";
import type { BackendEntry } from "../workers/backend-entry.js";
import type { LoadConfig } from "./load.js";
import { type ProcessSample, type Sample, sampleCount } from "./sample.js";

const replyTimeoutMs = 60_000;

/** Optimization is off, because compiling hot code would look like a leak for many minutes. */
const execArgv = ["--expose-gc", "--max-opt=0", "--no-lazy-feedback-allocation"];

/**
 * Keeps a backend busy for `seconds`, cuts a link occasionally, and yields the samples. Throws if the load process
 * exits or stops replying.
 */
export async function* soak(environment: Environment, seconds: number, isControl: boolean): AsyncGenerator<Sample> {
  const { entries, directEntry, clientLinks, ttl, localHandoffs } = environment;
  const [first = directEntry, second = directEntry] = entries.map(withDefaultSession);
  const leaksOn = isControl ? directEntry : undefined;
  const config: LoadConfig = { entries: [first, second], localHandoffs, leaksOn };
  const load = fork(new URL("load.js", import.meta.url), [JSON.stringify(config)], { execArgv });
  const start = now();
  try {
    for (let n = 1; n <= sampleCount; n++) {
      await sleep(Math.max(0, start + (n * seconds * 1_000) / sampleCount - now()));
      if (!load.connected) throw new Error("The load process has exited.");
      load.send("sample");
      const [processSample] = (await once(load, "message", { signal: AbortSignal.timeout(replyTimeoutMs) })) as [
        ProcessSample,
      ];
      // Skip the sample if a server is briefly unresponsive. The soak test fails if too many are missing.
      const census = await environment.census().catch(() => undefined);
      if (census) yield { seconds: Math.round((now() - start) / 100) / 10, ...processSample, ...census };
      // Cut a link at every fifth sample, because error paths leak more often than the normal path.
      const link = clientLinks[n % clientLinks.length];
      if (n % 5 !== 0 || !link) continue;
      link.cut();
      await sleep(ttl);
      link.heal();
    }
  } finally {
    load.kill();
  }
}

/** The setups shorten ZooKeeper's session timeout for their faults. Users have the default. */
function withDefaultSession(entry: BackendEntry): BackendEntry {
  return "sessionTimeout" in entry ? { ...entry, sessionTimeout: undefined } : entry;
}
