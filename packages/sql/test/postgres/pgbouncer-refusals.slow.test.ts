import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { Stopwatch } from "@dlock/conformance";
import { createLocks, LockConfigError } from "@dlock/core";
import { isSelected, type Pgbouncer, type StartedDatabase, startPgbouncer, startPostgres } from "@dlock/testbed";
import { assertFasterThan } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";

describe.runIf(isSelected("postgres"))("a pooler's rejection is reported immediately, with its reason", () => {
  let postgres: StartedDatabase;
  beforeAll(async () => {
    postgres = await startPostgres();
  });
  afterAll(() => postgres.stop());

  async function start(url: string, auth: string): Promise<Pgbouncer> {
    const pooler = await startPgbouncer({ url }, { auth_type: auth });
    onTestFinished(() => pooler.stop());
    return pooler;
  }

  async function refuses(place: string, change: (url: URL) => void, reason: RegExp): Promise<void> {
    const url = new URL(place);
    change(url);
    const locks = await createLocks(url.href);
    onTestFinished(() => locks.close());
    const beforeWatch = new Stopwatch();
    const error = await locks.acquire("k").catch((failure: unknown) => failure);
    expect(error).toBeInstanceOf(LockConfigError);
    expect((error as LockConfigError).message).toMatch(reason);
    assertFasterThan(await beforeWatch.elapsed(), 3_000);
  }

  describe.each(["plain", "md5", "scram-sha-256"])("with %s", (auth) => {
    test.each<readonly [string, (url: URL) => void, RegExp]>([
      ["a wrong password", (url) => (url.password = "no"), /authentication failed/],
      ["no password", (url) => (url.password = ""), /password|authentication failed/],
      ["an unknown user", (url) => (url.username = "who"), /authentication failed|no such user/],
      ["an unknown database", (url) => (url.pathname = "/nope"), /"nope" does not exist|no such database/],
      ["TLS, which it has not", (url) => (url.search = "?sslmode=verify-full"), /does not support SSL/],
    ])("%s", async (_, change, reason) => {
      await refuses((await start(postgres.url, auth)).url, change, reason);
    });
  });

  test("a password that the server behind the pooler rejects", async () => {
    const url = new URL(postgres.url);
    url.password = "other";
    await refuses((await start(url.href, "plain")).url, () => {}, /authentication failed/);
  });

  // One machine has only one version of PgBouncer, so a stand-in says what the versions from 1.18 on reply.
  test.each([
    ["login rejected", /requires TLS, set sslmode=verify-full/],
    ["no authentication method is found", /requires TLS, set sslmode=verify-full/],
    ["unix socket login rejected", /Check the user/],
    [
      "unsupported options startup parameter: only '-c config=val' and '--config=val' are allowed",
      /Remove that parameter/,
    ],
  ])("%s", async (words, advice) => {
    const fields = Buffer.from(`SFATAL\0C08P01\0M${words}\0\0`);
    const reply = Buffer.concat([Buffer.from([0x45, 0, 0, 0, fields.length + 4]), fields]);
    const pooler = createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end(reply)));
    onTestFinished(() => void pooler.close());
    await once(pooler.listen(0, "127.0.0.1"), "listening");
    const { port } = pooler.address() as AddressInfo;
    await refuses(`postgres://app:secret@127.0.0.1:${port}/app`, () => {}, advice);
  });

  test("a pooler that is full at the moment is waited for", async () => {
    const pooler = await startPgbouncer(postgres, { max_client_conn: "1" });
    onTestFinished(() => pooler.stop());
    const first = await createLocks(pooler.url);
    await (await first.acquire("k")).release();
    const second = await createLocks(pooler.url);
    onTestFinished(() => second.close());
    const waits = second.acquire("k");
    setTimeout(() => void first.close(), 500);
    await (await waits).release();
  });
});
