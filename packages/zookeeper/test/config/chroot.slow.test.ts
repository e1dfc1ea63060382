import { createLocks, type LockProvider } from "@dlock/core";
import { migrate } from "@dlock/core/combinators";
import { isSelected, startZooKeeper } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { zookeeperProvider } from "@dlock/zookeeper";
import driver from "node-zookeeper-client";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";

describe.runIf(isSelected("zookeeper"))("the path of the locks", async () => {
  const zookeeper = await startZooKeeper();
  const address = `${zookeeper.host}:${zookeeper.port}`;
  afterAll(() => zookeeper.stop());

  function open(source: string, base: string, chroot?: string): LockProvider {
    const where = source === "client" ? driver.createClient(address + base) : { url: zookeeper.url + base };
    const provider = zookeeperProvider(where, { chroot });
    onTestFinished(() => provider.close());
    return provider;
  }

  test.each([
    ["client", "/app", "/locks", "/app/locks"],
    ["client", "", "/a/b/", "/a/b"],
    ["client", "/own", "/", "/own"],
    ["client", "", "/", ""],
    ["URL", "/app", undefined, "/app"],
    ["URL", "", "/locks", "/locks"],
    ["URL", "/", undefined, ""],
  ])("a %s at %j with the chroot %j locks under %j", async (source, base, chroot, path) => {
    const provider = open(source, base, chroot);
    await using locks = await createLocks(provider);
    const key = name();
    expect(await locks.withLock(key, () => zookeeper.tree.paths())).toContain(`${path}/${key}`);
    const expected = path === "" ? [{ level: "warn", message: expect.stringContaining("at the root") }] : [];
    expect((await provider.diagnose?.())?.filter(({ check }) => check === "configuration")).toMatchObject(expected);
  });

  test.each(["", "/shop"])("migrate from %j to a path below it excludes both other stages", async (base) => {
    const at = (chroot = "/"): LockProvider => open("client", base, chroot);
    await using before = await createLocks(at());
    await using moving = await createLocks(
      migrate({ from: at(), to: at("/moved"), names: { from: "old", to: "new" } }),
    );
    await using after = await createLocks(at("/moved"));
    const key = name();
    for (const other of [before, after]) {
      expect(await moving.withLock(key, () => other.tryAcquire(key))).toBeUndefined();
      expect(await other.withLock(key, () => moving.tryAcquire(key))).toBeUndefined();
    }
  });

  test.each(["", "locks", "//", "/a//b", "/..", "/zookeeper/a", "/a\0", 1, null])(
    "the chroot %j is refused",
    (chroot) => {
      expect(() => open("client", "", chroot as string)).toThrow(
        expect.objectContaining({ code: "LOCK_CONFIG", field: "chroot" }),
      );
    },
  );
});
