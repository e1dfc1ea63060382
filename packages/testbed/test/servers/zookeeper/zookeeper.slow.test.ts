import { createHash } from "node:crypto";
import { isSelected, openZooKeeper, startZooKeeper } from "@dlock/testbed";
import type { ZooKeeper } from "@dlock/testbed";
import { createClient, CreateMode, State } from "node-zookeeper-client";
import type { Client } from "node-zookeeper-client";
import { afterEach, describe, expect, it, vi } from "vitest";

const started: ZooKeeper[] = [];
async function zookeeper(config?: Readonly<Record<string, string>>) {
  const one = await startZooKeeper(config);
  started.push(one);
  return one;
}

const clients: Client[] = [];
/** Opens a session of another client. */
async function session(url: string, sessionTimeout = 5_000) {
  const client = createClient(new URL(url).host, { sessionTimeout, retries: 0 });
  const connected = new Promise<void>((resolve) => client.once("connected", resolve));
  client.connect();
  await connected;
  clients.push(client);
  return client;
}

afterEach(async () => {
  for (const client of clients.splice(0)) if (client.getState() === State.SYNC_CONNECTED) client.close();
  await Promise.all(started.splice(0).map((one) => one.stop()));
});

const ephemeral = (client: Client, path: string) =>
  new Promise<void>((resolve, reject) =>
    client.create(path, CreateMode.EPHEMERAL, (error) => (error ? reject(error as Error) : resolve())),
  );

const watchData = (client: Client, path: string) =>
  new Promise<void>((watched, reject) =>
    client.getData(
      path,
      () => {},
      (error) => (error ? reject(error as Error) : watched()),
    ),
  );

describe.runIf(isSelected("zookeeper"))("a ZooKeeper server", () => {
  it("accepts zoo.cfg and JVM options, and fails to start with invalid ones, showing the end of its log", async () => {
    const one = await zookeeper({ tickTime: "500", "-Dznode.container.checkIntervalMs": "700" });
    const timeout = (await session(one.url, 100)).getSessionTimeout();
    expect(timeout).toBe(1_000);
    expect(await one.server.log()).toContain("checkIntervalMs=700");
    await expect(startZooKeeper({ tickTime: "often" })).rejects.toThrow(
      /zookeeper ended; the end of its log:[^]*often/,
    );
  });

  it("reports its watches, the owners of ephemeral nodes, and its counters", async () => {
    const one = await zookeeper();
    const [holder, waiter] = [await session(one.url), await session(one.url)];
    await ephemeral(holder, "/held");
    await ephemeral(holder, "/held too");
    for (const client of [holder, waiter]) await watchData(client, "/held");
    const id = `0x${holder.getSessionId().toString("hex").replace(/^0+/, "")}`;
    expect(await one.ephemerals()).toEqual(new Map([[id, expect.arrayContaining(["/held", "/held too"])]]));
    expect(await one.watches()).toEqual(new Map([["/held", 2]]));
    const counts = await one.count(() => one.tree.remove("/held"));
    expect(counts).toMatchObject({ sum_node_deleted_watch_count: 2, watch_count: -2, ephemerals_count: -1 });
    expect(counts).not.toHaveProperty("uptime");
    expect(await one.watches()).toEqual(new Map());
  });

  it("lists its tree even where ACLs restrict reading, and deletes a subtree", async () => {
    const one = await zookeeper();
    const owner = await session(one.url);
    owner.addAuthInfo("digest", Buffer.from("ann:secret"));
    const digest = createHash("sha1").update("ann:secret").digest("base64");
    const { ACL, Id, Permission } = await import("node-zookeeper-client");
    const only = [new ACL(Permission.ALL, new Id("digest", `ann:${digest}`))];
    for (const path of ["/closed", "/closed/below"]) {
      await new Promise<void>((resolve, reject) =>
        owner.create(path, Buffer.from("ann's"), only, CreateMode.PERSISTENT, (error) =>
          error ? reject(error as Error) : resolve(),
        ),
      );
    }
    expect(await one.tree.paths()).toEqual(["/closed", "/closed/below"]);
    expect(await one.tree.data("/closed/below")).toBe("ann's");
    await one.tree.setData("/closed/below", "");
    expect(await one.tree.data("/closed/below")).toBe("");
    expect(await one.tree.create("/closed/n-", "", { sequential: true })).toMatch(/^\/closed\/n-\d{10}$/);
    await one.tree.remove("/closed");
    expect(await one.tree.paths()).toEqual([]);
  });

  it("lists its tree while nodes are created and deleted", async () => {
    const one = await zookeeper();
    const client = await session(one.url);
    const transientPaths = Array.from({ length: 50 }, (_, n) => `/n${n}`);
    for (const path of transientPaths) await ephemeral(client, path);
    const listings = Array.from({ length: 10 }, () => one.tree.paths());
    for (const path of transientPaths) {
      await new Promise<void>((resolve, reject) =>
        client.remove(path, (error) => (error ? reject(error as Error) : resolve())),
      );
    }
    for (const paths of await Promise.all(listings)) expect(transientPaths).toEqual(expect.arrayContaining([...paths]));
    expect(await one.tree.paths()).toEqual([]);
  });

  it("can be an external server given by URL, which is left untouched", async () => {
    const running = await zookeeper();
    vi.stubEnv("DLOCK_TEST_ZOOKEEPER_URL", running.url);
    try {
      const external = await openZooKeeper();
      expect(external.server).toBeUndefined();
      await external.tree.create("/a");
      await external.stop();
      expect(await running.tree.paths()).toEqual(["/a"]);
    } finally {
      vi.unstubAllEnvs();
    }
  });
});
