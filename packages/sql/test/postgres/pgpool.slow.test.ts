import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { createLocks, type Locks } from "@dlock/core";
import { isSelected, type Pgpool, type StartedDatabase, startPgpool, startPostgres } from "@dlock/testbed";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newKey } from "../helpers/server.js";

describe.runIf(isSelected("postgres"))("Pgpool-II", () => {
  let postgres: StartedDatabase;
  let pgpool: Pgpool;
  beforeAll(async () => {
    postgres = await startPostgres();
    pgpool = await startPgpool(postgres);
  });
  afterAll(async () => {
    await pgpool.stop();
    await postgres.stop();
  });

  async function open(url: string): Promise<Locks> {
    const locks = await createLocks(url, { connect: true });
    onTestFinished(() => locks.close());
    return locks;
  }

  test.each(["advisory", "for-update"] as const)("%s is refused, and the diagnosis says why", async (strategy) => {
    await expect(open(`${pgpool.url}?strategy=${strategy}`)).rejects.toMatchObject({ field: "strategy" });
    const findings = await openProvider(pgpool.url, { strategy }).diagnose?.();
    expect(findings).toContainEqual(expect.objectContaining({ check: "pooler", level: "fail" }));
  });

  test.each(["notify=false", "notify=true"])("version works with %s, also after a timeout", async (option) => {
    const [holder, waiter] = [await open(`${pgpool.url}?${option}`), await open(`${pgpool.url}?${option}`)];
    const key = newKey();
    const held = await holder.acquire(key);
    await expect(waiter.acquire(key, { waitTimeout: 1_200 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await held.release();
    expect(await waiter.withLock(key, () => "next")).toBe("next");
  });

  test("a direct connection leaves no error of the probe in the log", async () => {
    await (await open(`${postgres.url}?strategy=advisory`)).withLock(newKey(), () => {});
    expect(await postgres.server.log()).not.toContain("pool_version");
  });

  test("no session is terminated through an address that now points to Pgpool-II", async () => {
    const sockets = new Set<Socket>();
    let port = postgres.port;
    let sent = "";
    // It never forwards a disconnect, so an abandoned session stays open.
    const relay = createServer({ allowHalfOpen: true }, (client) => {
      const behind = connect(port, postgres.host);
      if (port !== postgres.port) client.on("data", (data: Buffer) => (sent += data.toString("latin1")));
      client.pipe(behind, { end: false });
      behind.pipe(client);
      for (const socket of [client, behind]) sockets.add(socket.on("error", () => {}));
    });
    await new Promise<void>((resolve) => relay.listen(0, "127.0.0.1", resolve));
    const url = new URL(`${postgres.url}?strategy=advisory`);
    url.port = String((relay.address() as AddressInfo).port);
    const [holder, waiter] = [await open(`${postgres.url}?strategy=advisory`), await open(url.href)];
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy();
      relay.close();
    });
    const key = newKey();
    await holder.acquire(key);
    const giveUp = new AbortController();
    waiter.acquire(key, { signal: giveUp.signal }).catch(() => {});
    await expect.poll(async () => (await postgres.sessions()).some(({ waits }) => waits)).toBe(true);
    port = Number(new URL(pgpool.url).port);
    giveUp.abort();
    await expect.poll(() => sent).toMatch(/pool_version[^]*pool_version|pg_terminate_backend/);
    expect(sent).not.toContain("pg_terminate_backend");
  });
});
