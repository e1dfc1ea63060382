import { createHash } from "node:crypto";
import { once } from "node:events";
import { createLocks, LockConfigError } from "@dlock/core";
import { isSelected, startZooKeeper, type StartedZooKeeper } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, until } from "@dlock/testbed/kit";
import driver from "node-zookeeper-client";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { Acl } from "../../src/client/protocol/acl.js";
import type { Session } from "../../src/client/session.js";
import { reaping } from "../harness.js";
import { bytes, opener as sessionOpener } from "../session/open-session.js";
import { opener } from "../open-provider.js";

const all = 31;
const [read, write, create, remove, admin] = [1, 2, 4, 8, 16] as const;

/** The ACL entry in the form in which the server stores it. */
function user(credentials: string, perms: number = all): Acl {
  const [who] = credentials.split(":");
  return { perms, scheme: "digest", id: `${who}:${createHash("sha1").update(credentials).digest("base64")}` };
}

const world = (perms: number): Acl => ({ perms, scheme: "world", id: "anyone" });
const me = "alice:pw";

/** Changes the ACL of a node, as another user. */
async function setAcl(credentials: string, port: number, path: string, { perms, scheme, id }: Acl): Promise<void> {
  const client = driver.createClient(`127.0.0.1:${port}`);
  client.addAuthInfo("digest", Buffer.from(credentials));
  client.connect();
  await once(client, "connected");
  const acl = [new driver.ACL(perms, new driver.Id(scheme, id))];
  await new Promise<void>((resolve, reject) =>
    client.setACL(path, acl, -1, (error) => (error ? reject(new Error(String(error))) : resolve())),
  );
  client.close();
}

/** ACLs that give the client full access but also let other users change something. */
const weaker: readonly (readonly [what: string, acl: readonly Acl[]])[] = [
  ["everybody may do everything", [world(all)]],
  ["everybody may create", [user(me), world(create | read)]],
  ["everybody may delete", [user(me), world(remove)]],
  ["everybody may write", [user(me), world(write)]],
  ["everybody may change who may", [user(me), world(admin)]],
  ["one machine may delete", [user(me), { perms: remove, scheme: "ip", id: "10.0.0.1" }]],
  ["another user may do everything", [user(me), user("mallory:pw")]],
  ["another password for the same user may", [user(me), user("alice:other")]],
  ["another user is hidden", [user(me, all - admin), user("mallory:pw", admin)]],
];

describe.runIf(isSelected("zookeeper"))("acl: creator", () => {
  let zookeeper: StartedZooKeeper;
  beforeAll(async () => {
    zookeeper = await startZooKeeper(reaping);
  });
  afterAll(() => zookeeper?.stop());

  const open = opener((close) => onTestFinished(close));
  const openSession = sessionOpener((close) => onTestFinished(close));
  const nodesIn = async (path: string) => (await zookeeper.tree.paths()).filter((each) => each.startsWith(`${path}/`));
  const stranger = (): Promise<Session> => openSession(zookeeper.port);
  /** Creates a node with the given ACL. */
  const plant = async (path: string, acl: readonly Acl[], data = ""): Promise<void> => {
    const by = await openSession(zookeeper.port, { auth: [{ scheme: "digest", auth: me }] });
    await by.create(path, bytes(data), { kind: "persistent", acl });
  };
  const url = (chroot: string): string => zookeeper.url.replace("//", `//${me}@`) + chroot;
  const here = (chroot: string) => open(url(chroot), { acl: "creator" });
  const root = (): string => `/${name()}`;

  test("other users cannot change the nodes that dlock creates, and there is no warning", async () => {
    const chroot = root();
    const { claim, notices } = here(`${chroot}/locks`);
    const held = claim("key");
    await acquireClaim(held);
    const node = (await nodesIn(`${chroot}/locks/key`))[0] ?? "";
    expect(node).toContain("-lock-");
    const other = await stranger();
    for (const path of [node, `${chroot}/locks/key`, `${chroot}/locks/%offset`, `${chroot}/locks`, chroot]) {
      const refused = { reason: "NO_AUTH" };
      if (path !== chroot) await expect(other.delete(path, -1)).rejects.toMatchObject(refused);
      await expect(other.setData(path, bytes(""), -1)).rejects.toMatchObject(refused);
      await expect(other.getChildren(path)).rejects.toMatchObject(refused);
      await expect(other.getData(path)).rejects.toMatchObject(refused);
      if (path !== node) {
        await expect(other.create(`${path}/x`, bytes(""), { kind: "persistent" })).rejects.toMatchObject(refused);
      }
    }
    expect(notices).toEqual([]);
    expect(await held.renew(1_000)).toBe(true);
  });

  describe.each(weaker)("where %s,", (_, acl) => {
    test.each([
      ["exclusive", {}, {}],
      ["shared", { mode: "shared" }, {}],
      ["semaphore", { limit: 3 }, {}],
      ["one try", { join: false }, {}],
      ["order none", {}, { order: "none" }],
    ] as const)("the lock node is rejected by name: %s", async (__, request, options) => {
      const chroot = root();
      await plant(chroot, [user(me)]);
      await plant(`${chroot}/key`, acl);
      const { claim } = open(url(chroot), { acl: "creator", ...options });
      for (let time = 0; time < 2; time++) {
        const mine = claim("key", request);
        const error: unknown = await mine.tryAcquire(deadlineIn()).catch((thrown: unknown) => thrown);
        expect(error).toBeInstanceOf(LockConfigError);
        expect(error).toMatchObject({ code: "LOCK_CONFIG", field: "acl", key: "key" });
        expect((error as Error).message).toContain(`setAcl ${chroot}/key auth::cdrwa`);
        // The message contains no password hash.
        expect((error as Error).message).not.toMatch(/=\s|= \(/);
        expect(await nodesIn(`${chroot}/key`)).toEqual([]);
      }
      // Other locks still work.
      await acquireClaim(claim("other"));
    });

    test("the token offset is rejected by name", async () => {
      const chroot = root();
      await plant(chroot, [user(me)]);
      await plant(`${chroot}/%offset`, acl, "1000000000000000");
      const { claim } = here(chroot);
      await expect(claim("key").tryAcquire(deadlineIn())).rejects.toMatchObject({
        code: "LOCK_CONFIG",
        message: expect.stringContaining(`setAcl ${chroot}/%offset auth::cdrwa`),
      });
      await until(async () => (await nodesIn(`${chroot}/key`)).length === 0);
    });

    test.each(["chroot", "parent", "both"])("an open %s causes one warning", async (which) => {
      const chroot = root();
      await plant(chroot, which === "chroot" ? [user(me)] : acl);
      await plant(`${chroot}/locks`, which === "parent" ? [user(me)] : acl);
      const { claim, notices } = here(`${chroot}/locks`);
      await Promise.all(["a", "b", "c"].map((key) => acquireClaim(claim(key))));
      await acquireClaim(claim("d"));
      const [warning, ...more] = notices.filter(({ code }) => code === "ACL_OPEN");
      expect(more).toEqual([]);
      const isMentioned = (path: string) => warning?.message.includes(`${path}: `);
      expect([isMentioned(chroot), isMentioned(`${chroot}/locks`)]).toEqual([which !== "chroot", which !== "parent"]);
    });
  });

  test("without acl=creator, an undeletable node ends no other hold, and stays until the permission is granted", async () => {
    const chroot = root();
    await plant(chroot, [world(create | read | write | remove)]);
    await plant(`${chroot}/key`, [world(create | read | write), user(me)]);
    const locks = await createLocks(`${zookeeper.url}${chroot}`);
    onTestFinished(() => locks.close());
    const other = await locks.acquire("other");
    const lock = await locks.acquire("key");
    expect(await lock.release()).toBe(false);
    expect(other.signal.aborted).toBe(false);
    await setAcl(me, zookeeper.port, `${chroot}/key`, world(create | read | write | remove));
    expect(await locks.withLock("key", { waitTimeout: 10_000 }, () => "held")).toBe("held");
    expect(await other.release()).toBe(true);
  });

  test("a lock node without delete permission does not end other holds", async () => {
    const chroot = root();
    await plant(chroot, [user(me)]);
    await plant(`${chroot}/key`, [world(create | read), user("mallory:pw")]);
    const locks = await createLocks(`${url(chroot)}?acl=creator&sessionTimeout=4000`);
    onTestFinished(() => locks.close());
    const other = await locks.acquire("other", { ttl: 4_000 });
    const refused = { code: "LOCK_CONFIG", message: expect.stringContaining("mallory") };
    await expect(locks.acquire("key", { ttl: 4_000 })).rejects.toMatchObject(refused);
    await expect(locks.tryAcquire("key", { ttl: 4_000 })).rejects.toMatchObject(refused);
    expect(await other.release()).toBe(true);
    // Follow the advice in the message.
    await setAcl("mallory:pw", zookeeper.port, `${chroot}/key`, user(me));
    expect(await locks.withLock("key", { ttl: 4_000 }, () => "held")).toBe("held");
  });

  test("without a chroot, an open root causes one warning", async () => {
    const { claim, notices } = open(zookeeper.url.replace("//", `//${me}@`), { acl: "creator" });
    await acquireClaim(claim(name()));
    await acquireClaim(claim(name()));
    expect(notices.map(({ code }) => code)).toEqual(["ACL_OPEN"]);
    expect(notices[0]?.message).toContain("(/: world:anyone (write, create, delete, admin))");
  });

  test("read permission for other users is accepted", async () => {
    const chroot = root();
    const acl = [user(me), world(read)];
    await plant(chroot, acl);
    await plant(`${chroot}/key`, acl);
    await plant(`${chroot}/%offset`, acl, "1000000000000000");
    const { claim, notices } = here(chroot);
    expect(await acquireClaim(claim("key"))).toBeGreaterThan(1_000_000_000_000_000n);
    expect(notices).toEqual([]);
  });

  test.each([
    ["by us", [user(me, create | remove), user("root:pw")]],
    ["as to who is hidden in it", [user(me, all - admin)]],
  ])("an ACL that cannot be read %s is a warning", async (_, acl) => {
    const chroot = root();
    await plant(chroot, acl);
    const { claim, notices } = here(chroot);
    await acquireClaim(claim("key"));
    await acquireClaim(claim("other"));
    expect(notices.filter(({ code }) => code === "ACL_UNREADABLE")).toMatchObject([
      { message: expect.stringContaining(chroot) },
    ]);
  });

  test("a lock node that is replaced by an open node is rejected from then on", async () => {
    const chroot = root();
    await plant(chroot, [world(all)]);
    const { claim } = here(chroot);
    const first = claim("key");
    await acquireClaim(first);
    await first.release();
    const other = await stranger();
    await other.delete(`${chroot}/key`, -1).catch(() => {});
    await other.create(`${chroot}/key`, bytes(""), { kind: "persistent" });
    await expect(claim("key").tryAcquire(deadlineIn())).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    expect(await nodesIn(`${chroot}/key`)).toEqual([]);
    await other.delete(`${chroot}/key`, -1);
    await acquireClaim(claim("key"));
  });

  test("the ACL is also checked for a node that is found again after a lost reply", async () => {
    const chroot = root();
    await plant(chroot, [world(all)]);
    const way = await zookeeper.link();
    onTestFinished(() => way.close());
    const { claim } = open(way.url.replace("//", `//${me}@`) + chroot, { acl: "creator", sessionTimeout: 20_000 });
    await acquireClaim(claim("other"));
    await plant(`${chroot}/key`, [user(me), world(remove)]);
    way.dropReplies();
    const attempt = claim("key").tryAcquire(deadlineIn(20_000));
    attempt.catch(() => {});
    await until(async () => (await nodesIn(`${chroot}/key`)).length === 1);
    way.heal();
    await expect(attempt).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    expect(await nodesIn(`${chroot}/key`)).toEqual([]);
  });

  describe("other users cannot lower the tokens", () => {
    test.each([
      ["open", () => [world(all)], "LOCK_CONFIG"],
      ["with our own rights", () => [user(me)], "LOCK_BACKEND"],
    ] as const)("by recreating the offset, %s", async (_, acl, code) => {
      const chroot = root();
      await plant(chroot, [world(all)]);
      const { claim, notices } = here(chroot);
      const first = claim("key");
      const token = await acquireClaim(first);
      await first.raise(token + 1_000_000n);
      await first.release();
      const second = claim("key");
      const raised = await acquireClaim(second);
      expect(raised).toBeGreaterThan(token + 1_000_000n);
      await second.release();
      const other = await stranger();
      await other.delete(`${chroot}/%offset`, -1);
      await other.create(`${chroot}/%offset`, bytes("0"), { kind: "persistent", acl: acl() });
      const third = claim("key");
      await expect(third.tryAcquire(deadlineIn())).rejects.toMatchObject({
        code,
        message: expect.stringContaining(`${chroot}/%offset`),
      });
      await third.release();
      expect(await nodesIn(`${chroot}/key`)).toEqual([]);
      expect(notices.map(({ code: reported }) => reported)).toContain("ACL_OPEN");
    });

    test("other users cannot lower the tokens by deleting the offset", async () => {
      const chroot = root();
      await plant(chroot, [world(all)]);
      const { claim } = here(chroot);
      const first = claim("key");
      const token = await acquireClaim(first);
      // An hour ahead of the clock.
      await first.raise(token + 3_600_000_000n);
      await first.release();
      const second = claim("key");
      await acquireClaim(second);
      await second.release();
      await (await stranger()).delete(`${chroot}/%offset`, -1);
      expect(await acquireClaim(claim("key"))).toBeGreaterThan(token + 3_600_000_000n);
    });

    test("other users can neither lower nor raise the tokens by writing the offset", async () => {
      const chroot = root();
      await plant(chroot, [world(all)]);
      const { claim } = here(chroot);
      const held = claim("key");
      const token = await acquireClaim(held);
      const other = await stranger();
      await expect(other.setData(`${chroot}/%offset`, bytes("0"), -1)).rejects.toMatchObject({ reason: "NO_AUTH" });
      await other.delete(`${chroot}/%offset`, -1);
      await other.create(`${chroot}/%offset`, bytes("9".repeat(20)), { kind: "persistent" });
      await expect(held.raise(token + 1n)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    });
  });

  test("in the steady state, acl: creator costs one extra read in the same round trip", async () => {
    const chroot = root();
    // Keep heartbeats rare, because they are counted too.
    const options = { sessionTimeout: 60_000 };
    const [open_, mine] = [open(url(chroot), options), open(url(`${chroot}-mine`), { acl: "creator", ...options })];
    const requests = async ({ claim }: typeof mine): Promise<number> => {
      const once = async () => {
        const held = claim("key");
        await acquireClaim(held);
        await held.release();
      };
      await once();
      await once();
      const { packets_received = 0 } = await zookeeper.count(async () => {
        for (let time = 0; time < 20; time++) await once();
      });
      return Math.round(packets_received / 20);
    };
    expect((await requests(mine)) - (await requests(open_))).toBe(1);
  });

  test("createLocks emits the warning, and both acquire and tryAcquire get the error", async () => {
    const chroot = root();
    await plant(chroot, [world(all)]);
    await plant(`${chroot}/planted`, [world(all)]);
    const warnings: string[] = [];
    const locks = await createLocks(`${url(chroot)}?acl=creator&sessionTimeout=4000`, {
      on: { warning: ({ code }) => void warnings.push(code) },
    });
    onTestFinished(() => locks.close());
    await (await locks.acquire("healthy", { ttl: 4_000 })).release();
    await expect(locks.acquire("planted", { ttl: 4_000 })).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    await expect(locks.tryAcquire("planted", { ttl: 4_000 })).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    await expect(locks.withLock("planted", { ttl: 4_000 }, async () => 1)).rejects.toMatchObject({
      code: "LOCK_CONFIG",
    });
    expect(warnings).toEqual(["ACL_OPEN"]);
  });
});
