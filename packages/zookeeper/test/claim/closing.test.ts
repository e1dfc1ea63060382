import { createServer, type AddressInfo, type Socket } from "node:net";
import { isSelected, startZooKeeper } from "@dlock/testbed";
import { acquireClaim, assertFasterThan, deadlineIn, name, sleep, took, until } from "@dlock/testbed/kit";
import { zookeeperProvider } from "@dlock/zookeeper";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { ZooKeeperError } from "../../src/client/protocol/zookeeper-error.js";
import { Session } from "../../src/client/session.js";
import { zookeeperProvider as providerOfSource } from "../../src/zookeeper-provider.js";
import { opener } from "../open-provider.js";

const open = opener((close) => onTestFinished(close));

describe.runIf(isSelected("zookeeper"))("releasing and closing", async () => {
  const zookeeper = await startZooKeeper();
  afterAll(() => zookeeper.stop());

  test("close notifies the holder before another client gets the lock", async () => {
    const way = await zookeeper.link();
    onTestFinished(() => way.close());
    const { claim, provider } = open(way.url, { sessionTimeout: 30_000 });
    const { claim: other } = open(zookeeper.url);
    const key = name();
    const [mine, next] = [claim(key), other(key)];
    await acquireClaim(mine);
    const served = acquireClaim(next).then(() => ({ lost: mine.lost.aborted, certainUntil: mine.certainUntil() }));
    await until(async () => (await zookeeper.watches()).size > 0);
    // The reply to `close` arrives long after the servers have granted the lock to the other client.
    way.delay(300);
    const closed = provider.close();
    expect(await served).toEqual({ lost: true, certainUntil: Number.NEGATIVE_INFINITY });
    await closed;
  });

  test("a refused attempt leaves nothing behind, even without a release", async () => {
    const key = name();
    await acquireClaim(open(zookeeper.url).claim(key));
    const provider = providerOfSource({ url: `${zookeeper.url}/` });
    onTestFinished(() => provider.close());
    await provider.connect();
    let listeners = 0;
    const listen = Reflect.get(Session.prototype, "onConnection") as Session["onConnection"];
    vi.spyOn(Session.prototype, "onConnection").mockImplementation(function (this: Session, listener) {
      const stop = listen.call(this, listener);
      listeners++;
      return () => {
        listeners--;
        stop();
      };
    });
    const request = { owner: "b", ttl: 30_000, mode: "exclusive", limit: 1, join: false, key } as const;
    for (let n = 0; n < 20; n++) {
      expect(await provider.claim({ id: `${n}`, ...request }).tryAcquire(deadlineIn())).toBeUndefined();
    }
    expect(listeners).toBe(0);
  });

  test("a failed release is retried", async () => {
    const provider = providerOfSource({ url: `${zookeeper.url}/` });
    onTestFinished(() => provider.close());
    const key = name();
    const request = { id: "a", owner: "b", ttl: 30_000, mode: "exclusive", limit: 1, join: true, key } as const;
    const [mine, next] = [provider.claim(request), provider.claim(request)];
    expect(await mine.tryAcquire(deadlineIn())).toBeDefined();
    const refused = new ZooKeeperError("OTHER", "delete (-127)", { noEffect: true });
    vi.spyOn(Session.prototype, "delete").mockRejectedValueOnce(refused);
    await expect(mine.release()).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    await mine.release();
    expect(await next.tryAcquire(deadlineIn())).toBeDefined();
    await next.release();
  });
});

test("close does not wait for an unresponsive server", async () => {
  const sockets: Socket[] = [];
  const server = createServer((socket) => void sockets.push(socket.resume()));
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const provider = zookeeperProvider({ url: `zookeeper://127.0.0.1:${port}/locks` });
  const connecting = expect(provider.connect()).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: false });
  await until(() => sockets.length > 0);
  assertFasterThan(await took(provider.close()), 1_000);
  await connecting;
  await sleep(50);
  expect(sockets.every(({ destroyed }) => destroyed)).toBe(true);
});
