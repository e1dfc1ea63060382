import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { createLocks } from "@dlock/core";
import { isSelected, startZooKeeper, zookeeperKerberos, zookeeperSasl } from "@dlock/testbed";
import { acquireClaim, name, until } from "@dlock/testbed/kit";
import { zookeeperProvider } from "@dlock/zookeeper";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { logInWithSasl } from "../../src/client/connection/sasl-login.js";
import { codes, RequestWriter } from "../../src/client/protocol/request-writer.js";
import { opener as sessionOpener } from "../session/open-session.js";
import { opener } from "../open-provider.js";

const passwords = { app: "hunter2", other: "secret", latin: 'pä:ß"w\\ort', wide: "пароль" };
const sasl = zookeeperSasl(passwords);
const utf8 = { "-Dfile.encoding": "UTF-8" };
const required = { "-Dzookeeper.sessionRequireClientSASLAuth": "true" };
const open = opener((close) => onTestFinished(close));
const openSession = sessionOpener((close) => onTestFinished(close));

function urlOf(server: { readonly url: string }, userinfo: string): string {
  return `${server.url.replace("//", `//${userinfo}@`)}/${name()}`;
}

async function refusalOf(url: string): Promise<Error> {
  const locks = await createLocks(url);
  onTestFinished(() => locks.close());
  const error: unknown = await locks.acquire("key").catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: "LOCK_BACKEND", retryable: false });
  expect(inspect(error, { depth: 10 })).not.toContain("hunter");
  return error as Error;
}

describe.runIf(isSelected("zookeeper"))("a server that requires SASL", async () => {
  const zookeeper = await startZooKeeper({ ...sasl.config, ...required, ...utf8 }, sasl);
  afterAll(() => zookeeper.stop());

  test.each(Object.entries(passwords))("grants locks to the user %s", async (user, password) => {
    const url = urlOf(zookeeper, `${user}:${encodeURIComponent(password)}`);
    await using locks = await createLocks(`${url}?sasl=digest-md5`);
    expect(await locks.withLock("key", () => "held")).toBe("held");
  });

  test("takes the password from a file", async () => {
    const folder = await mkdtemp(join(tmpdir(), "dlock-sasl-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const passwordFile = join(folder, "password");
    await writeFile(passwordFile, "hunter2\n");
    await using locks = await createLocks({ url: urlOf(zookeeper, "app"), passwordFile, sasl: "digest-md5" });
    expect(await locks.withLock("key", () => "held")).toBe("held");
  });

  test.each([
    [undefined, { scheme: "sasl", id: "app" }],
    ["open", { scheme: "world", id: "anyone" }],
  ] as const)("with acl %s, every node belongs to %o", async (acl, owner) => {
    const url = urlOf(zookeeper, "app:hunter2");
    const chroot = new URL(url).pathname;
    await acquireClaim(open(url, { sasl: "digest-md5", acl }).claim("key"));
    const auth = [{ scheme: "digest", auth: "app:hunter2" }];
    const session = await openSession(zookeeper.port, { auth, sasl: true, timeoutMs: 10_000 });
    const { children } = await session.getChildren(`${chroot}/key`);
    for (const path of [chroot, `${chroot}/%offset`, `${chroot}/key`, `${chroot}/key/${children[0]}`]) {
      expect((await session.getAcl(path)).acl).toEqual([{ perms: 31, ...owner }]);
    }
  });

  test("keeps another user away from the locks", async () => {
    const url = urlOf(zookeeper, "app:hunter2");
    await acquireClaim(open(url, { sasl: "digest-md5" }).claim("key"));
    const { provider } = open(url.replace("app:hunter2", "other:secret"), { sasl: "digest-md5" });
    await expect(provider.forceRelease("key")).rejects.toThrow("NO_AUTH");
  });

  const logIn = (auth: string) =>
    openSession(zookeeper.port, { auth: [{ scheme: "digest", auth }], sasl: true, timeoutMs: 10_000 });

  test("names the setting that accepts a lock node with Curator's default ACL", async () => {
    const url = urlOf(zookeeper, "app:hunter2");
    await using strict = await createLocks(`${url}?sasl=digest-md5`);
    await strict.withLock("own", () => {});
    const session = await logIn("app:hunter2");
    await session.create(`${new URL(url).pathname}/shared`, new Uint8Array(), { kind: "persistent" });
    await expect(strict.acquire("shared")).rejects.toThrow(/Curator.*acl=open/);
    await using sharing = await createLocks(`${url}?sasl=digest-md5&acl=open`);
    expect(await sharing.withLock("shared", () => "held")).toBe("held");
  });

  test.each([
    ["", ""],
    ["/teams", "/production"],
  ])("tells a second team which nodes to create (%s/billing%s)", async (above, below) => {
    const url = urlOf(zookeeper, "app:hunter2") + above;
    const parent = new URL(url).pathname;
    await acquireClaim(open(`${url}/shop`, { sasl: "digest-md5" }).claim("key"));
    const second = `${url.replace("app:hunter2", "other:secret")}/billing${below}?sasl=digest-md5`;
    const { message } = await refusalOf(second);
    expect(message).toContain(`create ${parent} "" sasl:<admin>:cdrwa,world:anyone:r`);
    expect(message).toContain(`create ${parent}/billing "" sasl:<user>:cdrwa`);

    const owner = await logIn("app:hunter2");
    const acl = [{ perms: 31, scheme: "sasl", id: "other" }];
    await owner.create(`${parent}/billing`, new Uint8Array(), { kind: "persistent", acl });
    await using locks = await createLocks(second);
    expect(await locks.withLock("key", () => "held")).toBe("held");
  });

  test("a hold survives a reconnect, although the first passwords after it are wrong", async () => {
    const link = await zookeeper.link();
    const attempts = ["hunter2", "rotated too early", "rotated too early"];
    const notices: string[] = [];
    const provider = zookeeperProvider(
      { url: urlOf(link, "app"), password: () => attempts.shift() ?? "hunter2" },
      { sasl: "digest-md5", emit: ({ code }) => void notices.push(code) },
    );
    onTestFinished(() => provider.close());
    await using locks = await createLocks(provider);
    const lock = await locks.acquire("key");
    link.cut();
    link.heal();
    await until(() => notices.length > 0);
    expect({ notices, attempts }).toEqual({ notices: ["RECONNECTED"], attempts: [] });
    expect(await lock.release()).toBe(true);
  });

  test.each(["app:hunter3", "unknown:hunter4"])("refuses %s", async (userinfo) => {
    const { message } = await refusalOf(`${urlOf(zookeeper, userinfo)}?sasl=digest-md5`);
    expect(message).toContain("refused the SASL user or password");
  });

  test("names the option if it is missing", async () => {
    expect((await refusalOf(urlOf(zookeeper, "app:hunter2"))).message).toContain("sasl=digest-md5");
  });
});

describe.runIf(isSelected("zookeeper"))("a SASL login fails clearly", () => {
  const lenient = { "-Dzookeeper.allowSaslFailedClients": "true" };
  const kerberos = zookeeperKerberos();

  test.each([
    ["without SASL", { config: {}, files: {} }, {}, /does not offer SASL/],
    ["that would let it in as anonymous", sasl, lenient, /refused the SASL user or password/],
    ["with Kerberos", kerberos, {}, /fips-mode=false.*expects Kerberos/],
    ["that requires Kerberos", kerberos, required, /fips-mode=false.*expects Kerberos/],
  ])("on a server %s", async (_, setup, config, message) => {
    const zookeeper = await startZooKeeper({ ...setup.config, ...config }, setup);
    onTestFinished(() => zookeeper.stop());
    expect((await refusalOf(`${urlOf(zookeeper, "app:hunter3")}?sasl=digest-md5`)).message).toMatch(message);
  });
});

test("a server that does not know the password is refused", async () => {
  const tokens = ['realm="zk-sasl-md5",nonce="abc",charset=utf-8,algorithm=md5-sess', `rspauth=${"0".repeat(32)}`];
  const reply = async (): Promise<Buffer> =>
    new RequestWriter()
      .int(codes.sasl)
      .long(0n)
      .int(0)
      .text(tokens.shift() ?? "")
      .end();
  const identity = { scheme: "digest", auth: Buffer.from("app:hunter2") };
  expect(await logInWithSasl(identity, reply)).toContain("could not prove");
});

test.each([
  ["zookeeper://127.0.0.1?sasl=gssapi", /Kerberos \(GSSAPI\) is not supported/],
  ["zookeeper://app:pw@127.0.0.1?sasl=kerberos", /Kerberos \(GSSAPI\) is not supported/],
  ["zookeeper://127.0.0.1?sasl=digest-md5", /user and password/],
])("%s is refused before anything is sent", async (url, message) => {
  await expect(createLocks(url)).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    message: expect.stringMatching(message),
  });
});
