import type { Client, Exception } from "node-zookeeper-client";
import { settledWithin } from "../../processes/until.js";
import { sendCommand } from "./four-letter-commands.js";

/** Imports the driver lazily, because tests of other backends do not need it. */
const driver = async () => (await import("node-zookeeper-client")).default;
const noNode = -101;

/**
 * Reads and modifies znodes directly, bypassing all links. Each call opens its own session, which has superuser
 * permissions if the testbed started the server.
 */
export class ZooKeeperInspector {
  readonly #host: string;
  readonly #port: number;

  constructor(host: string, port: number) {
    this.#host = host;
    this.#port = port;
  }

  /** Resolves with the sorted paths of all nodes under `below`, excluding ZooKeeper's internal nodes. */
  paths(below: string = "/"): Promise<readonly string[]> {
    return this.#session(async (client) => (await walk(client, below)).toSorted());
  }

  /** Resolves with the content of a node. */
  data(path: string): Promise<string> {
    return this.#session(async (client) =>
      ((await call<Buffer | undefined>((done) => client.getData(path, done))) ?? "").toString(),
    );
  }

  /** Creates a persistent node and its parents. Resolves with its path, which differs from `path` if the node is sequential. */
  create(path: string, data: string = "", { sequential = false }: { sequential?: boolean } = {}): Promise<string> {
    return this.#session(async (client) => {
      const { CreateMode } = await driver();
      const mode = sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
      const parent = path.slice(0, path.lastIndexOf("/"));
      if (parent) await call((done) => client.mkdirp(parent, done));
      return call<string>((done) => client.create(path, Buffer.from(data), mode, done));
    });
  }

  setData(path: string, data: string): Promise<void> {
    return this.#session(async (client) => {
      await call((done) => client.setData(path, Buffer.from(data), done));
    });
  }

  /** Resolves with the leader's wall clock in Unix milliseconds, taken from the `mtime` of a write. */
  clock(): Promise<number> {
    return this.#session(async (client) => {
      const { mtime } = await call<{ readonly mtime: Buffer }>((done) => client.setData("/", Buffer.alloc(0), done));
      return Number(mtime.readBigInt64BE());
    });
  }

  /** Removes a node and everything below it. */
  remove(path: string): Promise<void> {
    return this.#session(async (client) => {
      for (const descendant of (await walk(client, path)).toReversed()) {
        await call((done) => client.remove(descendant, done));
      }
      await call((done) => client.remove(path, done));
    });
  }

  async #session<Value>(work: (client: Client) => Promise<Value>): Promise<Value> {
    const response = await sendCommand("srvr", this.#port, this.#host);
    // Check the server first, because this client retries forever and cannot be closed until it has a session.
    if (!response.includes("Mode: ")) throw new Error(`${this.#host}:${this.#port} is not serving: ${response.trim()}`);
    const { createClient } = await driver();
    const client = createClient(`${this.#host}:${this.#port}`, { sessionTimeout: 10_000, retries: 0 });
    client.addAuthInfo("digest", Buffer.from("super:dlock"));
    await untilEvent(client, "connected");
    try {
      return await settledWithin(30_000, work(client), `inspecting ${this.#host}:${this.#port}`);
    } finally {
      await untilEvent(client, "disconnected");
    }
  }
}

/** Lists everything below a node, parents before their children. */
async function walk(client: Client, path: string): Promise<readonly string[]> {
  const names = await call<readonly string[]>((done) => client.getChildren(path, done));
  const children = names.map((name) => (path === "/" ? `/${name}` : `${path}/${name}`));
  const userNodes = children.filter((child) => child !== "/zookeeper");
  return (await Promise.all(userNodes.map((child) => subtree(client, child)))).flat();
}

/** Lists a node and its descendants. Returns an empty array if the node has been deleted in the meantime. */
async function subtree(client: Client, path: string): Promise<readonly string[]> {
  try {
    return [path, ...(await walk(client, path))];
  } catch (error) {
    if ((error as Partial<Exception>).code !== noNode) throw error;
    return [];
  }
}

/** Connects or disconnects the client, and waits for the matching event. */
async function untilEvent(client: Client, event: "connected" | "disconnected"): Promise<void> {
  const happened = new Promise<void>((resolve) => client.once(event, resolve));
  if (event === "connected") client.connect();
  else client.close();
  await settledWithin(20_000, happened, `waiting for the "${event}" event`);
}

type Done = (error: Error | Exception | null, value?: unknown) => void;

function call<Value>(start: (done: Done) => void): Promise<Value> {
  return new Promise((resolve, reject) =>
    // This client's exceptions are `Error` objects, although its types do not declare that.
    start((error, value) => (error ? reject(error as Error) : resolve(value as Value))),
  );
}
