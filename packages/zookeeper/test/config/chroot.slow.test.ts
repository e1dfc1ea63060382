import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { createLocks, type LockProvider, type ProviderNotice } from "@dlock/core";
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

  function open(source: string, base: string, chroot?: string) {
    const notices: ProviderNotice[] = [];
    const where = source === "client" ? driver.createClient(address + base) : { url: zookeeper.url + base };
    const provider = zookeeperProvider(where, { chroot, emit: (notice) => void notices.push(notice) });
    onTestFinished(() => provider.close());
    return { provider, notices };
  }

  test.each([
    ["client", "/app", "/locks", "/app/locks", undefined],
    ["client", "", "/a/b/", "/a/b", undefined],
    ["client", "/own", "/", "/own", undefined],
    ["client", "/app", undefined, "/app", /share \/app with .*chroot: "\/locks".*migrate/],
    ["client", "", undefined, "", /share \/ with .*top-level/],
    ["client", "", "/", "", /top-level/],
    ["URL", "/app", undefined, "/app", undefined],
    ["URL", "", "/locks", "/locks", undefined],
    ["URL", "", undefined, "", /top-level.*to the URL.*migrate/],
    ["URL", "/", undefined, "", /top-level/],
  ])("a %s at %j with the chroot %j locks under %j, and warns of %s", async (source, base, chroot, path, warning) => {
    const { provider, notices } = open(source, base, chroot);
    await using locks = await createLocks(provider);
    for (const key of [name(), name()]) {
      expect(await locks.withLock(key, () => zookeeper.tree.paths())).toContain(`${path}/${key}`);
    }
    const expected = warning === undefined ? [] : [{ message: expect.stringMatching(warning) }];
    expect(notices.filter(({ code }) => code === "NO_CHROOT")).toMatchObject(expected);
    expect((await provider.diagnose?.())?.filter(({ check }) => check === "configuration")).toMatchObject(expected);
  });

  test("a provider without a listener emits a process warning", async () => {
    const program = `
      import { createLocks } from "@dlock/core";
      import { zookeeperProvider } from "@dlock/zookeeper";
      import driver from "node-zookeeper-client";
      const provider = zookeeperProvider(driver.createClient("${address}/app"));
      await (await createLocks(provider)).withLock("key", () => {});
      await provider.close();`;
    const args = ["--input-type=module", "--eval", program];
    const { stderr } = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname });
    expect(stderr).toContain("DLOCK_NO_CHROOT");
  });

  test.each(["", "/shop"])("migrate from %j to a path below it excludes both other stages", async (base) => {
    const at = (chroot?: string): LockProvider => open("client", base, chroot).provider;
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
