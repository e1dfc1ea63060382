import type { MongoClient } from "mongodb";
import { engineFor } from "../../engine/choose-engine.js";
import type { ServerOptions } from "../../engine/engine.js";
import { recordServer } from "../../engine/run-record.js";
import { externalUrl } from "../../engine/selected-backends.js";
import { Server } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { freePort, loopback } from "../../network/free-port.js";
import { Proxy } from "../../network/proxy.js";

/** A MongoDB server that the testbed started, so that `server` is always there. */
export type StartedMongoDB = MongoDB & { readonly server: Server };

/** Returns the server at `DLOCK_TEST_MONGODB_URL` if that is set. Otherwise starts one with `args`. */
export async function openMongoDB(args: readonly string[] = []): Promise<MongoDB> {
  const external = externalUrl("mongodb");
  if (external === undefined) return startMongoDB(args);
  const client = await adminClient(external);
  await client.connect();
  recordServer("mongodb", "external server from DLOCK_TEST_MONGODB_URL");
  return new MongoDB(external, client);
}

/** Starts a standalone server. `args` are further arguments of `mongod`, such as `["--auth"]`. */
export async function startMongoDB(
  args: readonly string[] = [],
  { files }: Pick<ServerOptions, "files"> = {},
): Promise<StartedMongoDB> {
  const port = await freePort();
  const url = `mongodb://${loopback}:${port}/locks`;
  const program = {
    software: software("mongodb"),
    args: [
      `--port=${port}`,
      `--bind_ip=${loopback}`,
      "--dbpath=.",
      "--nounixsocket",
      "--quiet",
      "--wiredTigerCacheSizeGB=0.25",
      "--setParameter=diagnosticDataCollectionEnabled=false",
      // For fail points, and for the name by which a member of a replica set introduces itself.
      "--setParameter=enableTestCommands=true",
      ...args,
    ],
    files,
  };
  const server = await Server.start(await engineFor(program.software), program, () => answers(url));
  return new MongoDB(url, await adminClient(`${url}?directConnection=true`), server) as StartedMongoDB;
}

/** One MongoDB server for tests. */
export class MongoDB {
  readonly url: string;
  /** A client of the testbed's own, which does not go through any link. */
  readonly client: MongoClient;
  /** Undefined for an external server: the testbed does not kill what it did not start. */
  readonly server: Server | undefined;
  readonly #links: Proxy[] = [];

  constructor(url: string, client: MongoClient, server?: Server) {
    this.url = url;
    this.client = client;
    this.server = server;
  }

  get port(): number {
    return Number(new URL(this.url).port || 27_017);
  }

  /** Opens a proxy in front of the server, with which a test can simulate network faults. */
  async link(): Promise<Proxy & { readonly url: string }> {
    const url = new URL(this.url);
    const proxy = await Proxy.start(this.port, url.hostname);
    this.#links.push(proxy);
    url.host = `${loopback}:${proxy.port}`;
    // The driver would otherwise discover the server's own address, if it is a member of a replica set.
    url.searchParams.set("directConnection", "true");
    return Object.assign(proxy, { url: url.href });
  }

  async stop(): Promise<void> {
    await Promise.all(this.#links.map((link) => link.close()));
    await this.server?.stop();
    await this.client.close();
  }
}

/** The driver is loaded only here, because tests of other backends do not need it. */
export async function adminClient(url: string, serverSelectionTimeoutMS = 30_000): Promise<MongoClient> {
  const { MongoClient } = await import("mongodb");
  return new MongoClient(url, { serverSelectionTimeoutMS, minHeartbeatFrequencyMS: 50, appName: "dlock-testbed" });
}

export async function answers(url: string): Promise<boolean> {
  const client = await adminClient(`${url}?directConnection=true`, 500);
  try {
    await client.connect();
    return true;
  } catch {
    return false;
  } finally {
    await client.close();
  }
}
