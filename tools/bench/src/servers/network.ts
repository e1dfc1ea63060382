import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";

/** A simulated network between the clients and the servers of one URL. */
export interface Network {
  /** Reaches the same servers through the relay. */
  readonly url: string;
  /** Resolves with what clients have sent since the start, and their open connections. Pings do not count. */
  traffic(): Promise<{ readonly roundTrips: number; readonly requests: number; readonly connections: number }>;
  /** Pings an echo server through the relay until `work` settles. Resolves with the round-trip times in ms. */
  pingDuring(work: Promise<unknown>): Promise<readonly number[]>;
  stop(): void;
}

const pingIntervalMs = 20;
const loopback = "127.0.0.1";
const portPattern = /(?<=127\.0\.0\.1:)\d+/g;

/** Compiles and starts relay.c, which adds `roundTripMs` to each round trip. Needs Linux and a C compiler. */
export async function startNetwork(serverUrl: string, roundTripMs: number): Promise<Network> {
  const serverPorts: readonly string[] = serverUrl.match(portPattern) ?? [];
  if (serverPorts.length === 0) throw new Error(`A simulated network needs a server on ${loopback}.`);
  const folder = mkdtempSync(join(tmpdir(), "dlock-bench-"));
  const program = join(folder, "relay");
  execFileSync("cc", ["-O2", "-o", program, fileURLToPath(new URL("../relay.c", import.meta.url))]);

  const echo = createServer({ noDelay: true }, (socket) => socket.pipe(socket)).listen(0, loopback);
  await once(echo, "listening");
  const oneWayMicroseconds = (1_000 * roundTripMs) / 2;
  const args = [oneWayMicroseconds, (echo.address() as AddressInfo).port, ...serverPorts].map(String);
  const relay = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: relay.stdout })[Symbol.asyncIterator]();
  const readNumbers = async (): Promise<readonly number[]> => {
    const line = await lines.next();
    if (line.done) throw new Error("The relay has exited.");
    return line.value.split(" ").map(Number);
  };
  const [echoPort = 0, ...relayPorts] = await readNumbers();
  rmSync(folder, { recursive: true });

  const pinger = connect({ host: loopback, port: echoPort, noDelay: true });
  let pings = 0;
  return {
    url: serverUrl.replaceAll(portPattern, (port) => String(relayPorts[serverPorts.indexOf(port)])),
    traffic: async () => {
      relay.stdin.write("\n");
      const [allRoundTrips = 0, redisCommands = 0, allConnections = 0] = await readNumbers();
      const roundTrips = allRoundTrips - pings;
      // Redis clients pipeline their commands. In the other protocols, a request is one round trip on its connection.
      const requests = serverUrl.startsWith("redis") ? redisCommands : roundTrips;
      return { roundTrips, requests, connections: allConnections - 1 };
    },
    pingDuring: async (work) => {
      const settled = Promise.allSettled([work]).then(() => "settled");
      const times: number[] = [];
      while ((await Promise.race([settled, delay(pingIntervalMs)])) !== "settled") {
        const sentAt = performance.now();
        pinger.write(".");
        await once(pinger, "data");
        times.push(performance.now() - sentAt);
        pings++;
      }
      return times;
    },
    stop: () => {
      pinger.destroy();
      echo.close();
      relay.kill();
    },
  };
}
