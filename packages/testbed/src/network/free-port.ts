import { createServer, type Server } from "node:net";

/** The IPv4 loopback address. */
export const loopback = "127.0.0.1";

/** The number of ports in each process's range. */
const rangeSize = 500;
const ranges = Array.from({ length: 20 }, (_, index) => 10_000 + index * rangeSize);

/** The first port of this process's range. */
let rangeStart: Promise<number> | undefined;
/**
 * Ports are handed out round-robin, because a port appears free until its server listens and again during a restart.
 */
let nextOffset = Math.floor(Math.random() * rangeSize);

/**
 * Finds a free port in this process's part of 10,000 to 19,999. The port 10,000 higher is free too, because Redis
 * Cluster uses it for its bus.
 *
 * These ports lie below the system's ephemeral range. Inside that range, a client that retries a closed port can end up
 * connected to itself.
 */
export async function freePort(): Promise<number> {
  rangeStart ??= claimRange();
  const first = await rangeStart;
  for (let attempt = 0; attempt < rangeSize; attempt++) {
    const port = first + (nextOffset % rangeSize);
    nextOffset += 1;
    if ((await isFree(port)) && (await isFree(port + 10_000))) return port;
  }
  throw new Error(`no free port between ${first} and ${first + rangeSize - 1}`);
}

/**
 * Reserves a port range by listening on its first port until the process exits. This keeps out other processes, even
 * those of another test run, so a restarted server finds its port free. If every range is taken, the process shares
 * one.
 */
async function claimRange(): Promise<number> {
  for (const first of ranges) if (await listen(first)) return first;
  return 10_000 + (process.pid % ranges.length) * rangeSize;
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port);
  if (server) await new Promise((resolve) => server.close(resolve));
  return server !== undefined;
}

/** Resolves with `undefined` if the port is in use. The server does not keep the process alive. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.on("error", () => resolve(undefined));
    server.listen(port, loopback, () => resolve(server.unref()));
  });
}
