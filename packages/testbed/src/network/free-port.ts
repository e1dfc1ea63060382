import { createServer, type Server } from "node:net";

/** The IPv4 loopback address. */
export const loopback = "127.0.0.1";

/** Ports for one process. */
const share = 500;
const ranges = Array.from({ length: 20 }, (_, index) => 10_000 + index * share);

/** The first port of this process. */
let range: Promise<number> | undefined;
/** A port looks free before its server listens and during a restart, so ports are given in order. */
let turn = Math.floor(Math.random() * share);

/**
 * Finds a free port between 10000 and 19999, in the part that is for this process. The port that is 10000 higher is free too: Redis Cluster uses it for its bus. The range is
 * below the one that the system uses for outgoing connections; inside that one a client that retries a closed port can end up connected to
 * itself.
 */
export async function freePort(): Promise<number> {
  const first = await (range ??= claimRange());
  for (let attempt = 0; attempt < share; attempt++) {
    const port = first + (turn++ % share);
    if ((await isFree(port)) && (await isFree(port + 10_000))) return port;
  }
  throw new Error(`no free port between ${first} and ${first + share - 1}`);
}

/**
 * Resolves with the first port of a range that no other process uses, also none of another test run: a server that is restarted has to find
 * its port free. The process listens on that port until it ends. If all ranges are taken, it shares one.
 */
async function claimRange(): Promise<number> {
  for (const first of ranges) if (await listen(first)) return first;
  return 10_000 + (process.pid % ranges.length) * share;
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port);
  if (server) await new Promise((resolve) => server.close(resolve));
  return server !== undefined;
}

/** Resolves with undefined if the port is taken. The server does not keep the process alive. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.on("error", () => resolve(undefined));
    server.listen(port, loopback, () => resolve(server.unref()));
  });
}
