import { conformance } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import { isSelected, startZooKeeper } from "@dlock/testbed";
import { acquireClaim, name, requestFor } from "@dlock/testbed/kit";
import { zookeeperProvider, type ZooKeeperOptions } from "@dlock/zookeeper";
import driver, { type Client } from "node-zookeeper-client";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { common, reaping, residueIn, sessionTimeout, tickTime } from "../harness.js";
import { opener } from "../open-provider.js";

const open = opener((close) => onTestFinished(close));

function providerOf(client: Client, options?: ZooKeeperOptions): ReturnType<typeof zookeeperProvider> {
  const provider = zookeeperProvider(client, { chroot: "/", ...options });
  onTestFinished(() => provider.close());
  return provider;
}

describe.runIf(isSelected("zookeeper"))("a provider from a node-zookeeper-client", async () => {
  const zookeeper = await startZooKeeper(reaping);
  const address = `${zookeeper.host}:${zookeeper.port}`;
  afterAll(() => zookeeper.stop());

  test("locks below the client's chroot, in its own session, and leaves the client open", async () => {
    const chroot = `/${name()}`;
    // A connection string is not percent-encoded.
    await zookeeper.tree.create(`${chroot}/a%41 b`);
    const client = driver.createClient(`${address},${address}${chroot}/a%41 b`);
    client.connect();
    await new Promise<void>((resolve) => client.once("connected", resolve));
    onTestFinished(() => client.close());
    const provider = providerOf(client);
    await acquireClaim(provider.claim(requestFor("key")));
    expect((await open(`${zookeeper.url}${chroot}/a%2541%20b`).provider.inspect("key")).holders).toHaveLength(1);
    expect([...(await zookeeper.ephemerals()).keys()]).not.toContain(
      `0x${client.getSessionId().readBigUInt64BE().toString(16)}`,
    );

    await provider.close();
    const children = await new Promise((resolve) => {
      client.getChildren("/key", (error, names) => resolve(error ?? names));
    });
    expect(children).toEqual([]);
  });

  test.each([
    [{}, 7_000],
    [{ sessionTimeout: undefined }, 7_000],
    [{ sessionTimeout: 9_000 }, 9_000],
  ])("with the options %o has a session timeout of %i", async (options, expected) => {
    const client = driver.createClient(`${address}/${name()}`, { sessionTimeout: 7_000 });
    const claim = providerOf(client, { chroot: "/", ...options }).claim(requestFor("key"));
    await acquireClaim(claim);
    expect(claim.ttl).toBe(expected);
  });

  test("uses the client's credentials, also those that were added after the provider was made", async () => {
    const chroot = `/${name()}`;
    await acquireClaim(open(`zookeeper://app:secret@${address}${chroot}`, { acl: "creator" }).claim("key"));
    const client = driver.createClient(address + chroot);
    await expect(providerOf(client).inspect("key")).rejects.toThrow("NO_AUTH");
    const provider = providerOf(client);
    client.addAuthInfo("digest", Buffer.from("app:secret"));
    expect((await provider.inspect("key")).holders).toHaveLength(1);
    await using locks = await createLocks(providerOf(client, { acl: "creator" }));
    expect(await locks.withLock("other", () => "held")).toBe("held");
  });
});

describe.runIf(isSelected("zookeeper"))("the conformance tests", async () => {
  const zookeeper = await startZooKeeper(reaping);
  afterAll(() => zookeeper.stop());

  function peerAt(url: string) {
    const client = driver.createClient(new URL(url).host, { sessionTimeout });
    const provider = zookeeperProvider(client, { chroot: "/", tickTime });
    return { provider, close: () => provider.close() };
  }

  conformance(test.concurrent, {
    ...common,
    name: "node-zookeeper-client",
    open: async () => peerAt(zookeeper.url),
    openLinked: async () => {
      const link = await zookeeper.link();
      const { provider } = peerAt(link.url);
      const close = async (): Promise<void> => {
        await provider.close();
        await link.close();
      };
      return { provider, link, close };
    },
    residue: async () => residueIn(await zookeeper.tree.paths()),
  });
});

test.each([
  ["a client of another library", { connect() {}, getSessionTimeout: (): number => 1 }, /node-zookeeper-client/],
  ["a chroot inside of /zookeeper", driver.createClient("127.0.0.1/zookeeper/app"), /outside of \/zookeeper/],
  ["a port that is not a number", driver.createClient("127.0.0.1:port"), /connection string/],
])("%s is refused", (_, client, message) => {
  expect(() => zookeeperProvider(client)).toThrow(
    expect.objectContaining({ code: "LOCK_CONFIG", message: expect.stringMatching(message) }),
  );
});

test("a client in place of a provider is refused with the function to write", async () => {
  await expect(createLocks(driver.createClient("127.0.0.1") as never)).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    accepted: 'zookeeperProvider(client, { chroot: "/locks" }) from @dlock/zookeeper',
  });
});
