import { createHash } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks, LockBackendError, LockConfigError } from "@dlock/core";
import { isSelected, startZooKeeper, type StartedZooKeeper } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../session/open-session.js";

describe.runIf(isSelected("zookeeper"))("password rotation", () => {
  let zookeeper: StartedZooKeeper;
  beforeAll(async () => {
    zookeeper = await startZooKeeper();
  });
  afterAll(() => zookeeper?.stop());

  const openSession = opener((close) => onTestFinished(close));
  const digestOf = (credentials: string) => `me:${createHash("sha1").update(credentials).digest("base64")}`;

  /** Resolves with the identity in the node's ACL, which is the identity that the server saw for its creator. */
  async function ownerOf(path: string, password: string): Promise<string | undefined> {
    const side = await openSession(zookeeper.port, { auth: [{ scheme: "digest", auth: `me:${password}` }] });
    return (await side.getAcl(path)).acl[0]?.id;
  }

  async function newFile(): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), "dlock-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    return join(folder, "pass word");
  }

  test.each(["function", "file", "file in the URL"])("the password is read before each connect: %s", async (how) => {
    const file = await newFile();
    let current = "";
    const change = async (password: string) => writeFile(file, `${(current = password)}\n`);
    await change("to:k@n/1");
    const link = await zookeeper.link();
    const chroot = `/${name()}`;
    const place = how === "file in the URL" ? `//me:\${file:${file}}@` : "//me@";
    const beside = how === "function" ? { password: () => current } : how === "file" ? { passwordFile: file } : {};
    const where = (path: string) => ({ url: link.url.replace("//", place) + path, ...beside, acl: "creator" });
    const first = await createLocks(where(chroot));
    onTestFinished(() => first.close());
    const held = await first.acquire("key");
    expect(await ownerOf(chroot, current)).toBe(digestOf("me:to:k@n/1"));
    await change("to:k@n/2");
    link.cut();
    link.heal();
    // The session is the same, but it now has a different identity.
    const others = `/${name()}`;
    await expect
      .poll(() =>
        first.inspect("key").then(
          () => "seen",
          ({ message }: Error) => message,
        ),
      )
      .toContain("NO_AUTH");
    expect(held.signal.aborted).toBe(false);
    const second = await createLocks(where(others));
    onTestFinished(() => second.close());
    await second.withLock("key", async () => {});
    expect(await ownerOf(others, current)).toBe(digestOf("me:to:k@n/2"));
  });

  test("in an open chroot, nodes created after a rotation are recognised as the client's own", async () => {
    const chroot = `/${name()}`;
    const anybody = await openSession(zookeeper.port);
    await anybody.create(chroot, Buffer.from(""), { kind: "persistent" });
    const link = await zookeeper.link();
    let password = "first";
    const where = { url: link.url.replace("//", "//me@") + chroot, password: () => password, acl: "creator" };
    const locks = await createLocks(where);
    onTestFinished(() => locks.close());
    await locks.withLock("before", () => {});
    password = "second";
    link.cut();
    link.heal();
    // Its ACL names the identity of the first password.
    await zookeeper.tree.remove(`${chroot}/%offset`);
    await expect.poll(() => locks.withLock("after", () => "held").catch(({ message }: Error) => message)).toBe("held");
  });

  test("a release frees the lock even if the session's identity has changed", async () => {
    const chroot = `/${name()}`;
    const link = await zookeeper.link();
    let password = "first";
    const where = { url: link.url.replace("//", "//me@") + chroot, password: () => password, acl: "creator" };
    const locks = await createLocks(where);
    onTestFinished(() => locks.close());
    const others = await createLocks({
      ...where,
      url: zookeeper.url.replace("//", "//me@") + chroot,
      password: "first",
    });
    onTestFinished(() => others.close());
    const held = await locks.acquire("key");
    const waiting = others.acquire("key", { waitTimeout: 10_000 });
    password = "second";
    link.cut();
    link.heal();
    await expect.poll(() => locks.inspect("key").catch(({ message }: Error) => message)).toContain("NO_AUTH");
    await held.release();
    expect(await (await waiting).release()).toBe(true);
  });

  test("an unreadable password fails immediately with the matching error type", async () => {
    const url = `${zookeeper.url.replace("//", "//me@")}/locks`;
    const none = await createLocks({ url, passwordFile: await newFile() });
    onTestFinished(() => none.close());
    await expect(none.acquire("key")).rejects.toThrow(LockConfigError);
    let working = false;
    const password = async () => {
      if (!working) throw new Error("no token today");
      return "token";
    };
    const late = await createLocks({ url, password });
    onTestFinished(() => late.close());
    const failed = late.tryAcquire("key");
    await expect(failed).rejects.toThrow(LockBackendError);
    await expect(failed).rejects.toThrow("no token today");
    const waiting = late.acquire("key");
    working = true;
    expect(await (await waiting).release()).toBe(true);
  });

  test("a password requires a user name in the URL", async () => {
    await expect(createLocks({ url: zookeeper.url, password: "pw" })).rejects.toThrow("user@");
  });
});
