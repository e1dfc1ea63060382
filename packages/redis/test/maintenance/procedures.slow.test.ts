import { connect, createServer, type AddressInfo } from "node:net";
import { startRedisCluster, type StartedRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { locksAt, start } from "../own-server.js";
import { asAppUser, createAppUser, Traffic } from "./traffic.js";

/** Starts a primary and a replica behind an address that, like a DNS name, decides only where new connections go. */
async function startPair(driver: string) {
  const [primary, replica] = [await start(), await start()];
  await createAppUser([primary, replica]);
  await replica.client.replicaof(primary.host, primary.port);
  await until(async () => (await replica.info("replication"))["master_link_status"] === "up");
  let target = primary;
  const address = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: target.host, port: target.port, noDelay: true }).on("error", () => client.destroy());
    client
      .on("error", () => server.destroy())
      .pipe(server)
      .pipe(client);
  });
  await new Promise<void>((resolve) => address.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void address.close());
  const url = asAppUser(`redis://127.0.0.1:${(address.address() as AddressInfo).port}?driver=${driver}`);
  return { primary, replica, url, moveAddress: () => void (target = replica) };
}

async function swapRoles(primary: StartedRedis): Promise<void> {
  await primary.client.call("FAILOVER");
  const isDone = (info: Record<string, string>) => info["role"] === "slave" && info["master_link_status"] === "up";
  await until(async () => isDone(await primary.info("replication")));
}

async function startTraffic(url: string): Promise<Traffic> {
  const traffic = new Traffic();
  traffic.add(await locksAt(url));
  traffic.add(await locksAt(url));
  await traffic.flows();
  return traffic;
}

describe.each(["ioredis", "node-redis"])("with %s", (driver) => {
  test("the first call of an idle process after a failover is repeated on the new primary", async () => {
    const { primary, url, moveAddress } = await startPair(driver);
    const [trying, holding, releasing] = [await locksAt(url), await locksAt(url), await locksAt(url)];
    await trying.withLock(name(), () => {});
    const lock = await holding.acquire(name(), { ttl: 120_000 });
    await releasing.inspect(lock.key);
    await swapRoles(primary);
    moveAddress();
    expect(await trying.tryWithLock(name(), () => "ran")).toMatchObject({ result: "ran" });
    await lock.extend();
    expect((await releasing.forceRelease(lock.key, { any: true, grace: 0 })).ended).toHaveLength(1);
  });

  test("FAILOVER keeps every lock", async () => {
    const { primary, url, moveAddress } = await startPair(driver);
    const traffic = await startTraffic(url);
    await swapRoles(primary);
    moveAddress();
    await traffic.flows();
    await traffic.verify(await locksAt(url));
  });

  test("a move to another server keeps every lock if the old one is paused until it stops", async () => {
    const { primary, replica, url, moveAddress } = await startPair(driver);
    const traffic = await startTraffic(url);
    await primary.client.call("CLIENT", "PAUSE", 60_000, "WRITE");
    const offsetOf = async (server: StartedRedis) => (await server.info("replication"))["master_repl_offset"];
    await until(async () => (await offsetOf(replica)) === (await offsetOf(primary)));
    await replica.client.replicaof("NO", "ONE");
    moveAddress();
    await primary.server.kill();
    await traffic.flows();
    await traffic.verify(await locksAt(url));
  });
});

test("CLUSTER FAILOVER of every primary, and a slot's move to another one, keep every lock", async () => {
  const cluster = await startRedisCluster(3, { "cluster-node-timeout": "15000" }, { replicated: true });
  onTestFinished(() => cluster.stop());
  await createAppUser([...cluster.nodes, ...cluster.replicas]);
  const traffic = await startTraffic(asAppUser(cluster.url));
  for (const primary of cluster.nodes) {
    await cluster.failOver(primary);
    await traffic.flows();
  }

  const slot = hashSlotOf(`dlock:${traffic.contendedKey}`);
  const owner = [16_384 / 3, 32_768 / 3].filter((end) => slot >= Math.floor(end)).length;
  const [from, to] = [cluster.replicas[owner]!, cluster.replicas[(owner + 1) % 3]!];
  const [fromId, toId] = [String(await from.client.cluster("MYID")), String(await to.client.cluster("MYID"))];
  await to.client.cluster("SETSLOT", slot, "IMPORTING", fromId);
  await from.client.cluster("SETSLOT", slot, "MIGRATING", toId);
  await until(async () => {
    const keys = await from.client.cluster("GETKEYSINSLOT", slot, 100);
    if (keys.length > 0) await from.client.call("MIGRATE", to.host, to.port, "", 0, 5_000, "KEYS", ...keys);
    return keys.length === 0;
  });
  for (const { client } of [to, from]) await client.cluster("SETSLOT", slot, "NODE", toId);
  await traffic.flows();
  // The newcomer tries each key only once, so it must not start from a node that has not heard of the changes yet.
  const ownersOf = async ({ client }: StartedRedis) => {
    const ranges = await client.cluster("SLOTS");
    return ranges
      .map(([first, last, primary]) => `${first}-${last} ${primary?.[1]}`)
      .toSorted()
      .join();
  };
  const all = [...cluster.nodes, ...cluster.replicas];
  await until(async () => new Set(await Promise.all(all.map(ownersOf))).size === 1, 30_000);
  await traffic.verify(await locksAt(asAppUser(cluster.url)));
});
