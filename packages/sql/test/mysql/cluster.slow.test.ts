import { createLocks, type ProviderNotice } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { galeraConfig, isSelected, startMariadb, startMysql } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { newKey, openServers } from "../helpers/server.js";

const config = isSelected("mariadb") ? await galeraConfig() : undefined;
const node = config && (await startMariadb(config));
afterAll(() => node?.stop());
const others = await openServers("postgres", "mariadb", "mysql");

// Skipped without Galera. Its library comes from a Debian package, which only root can install.
test.skipIf(node === undefined).each(["version", "for-update", "advisory"] as const)(
  "a node of a Galera cluster is reported once, under %s",
  async (strategy) => {
    await until(async () => (await node?.query("SHOW STATUS LIKE 'wsrep_ready'"))?.[0]?.["Value"] === "ON");
    const notices: ProviderNotice[] = [];
    const provider = sqlProvider({ url: node?.url ?? "" }, { strategy, emit: (notice) => notices.push(notice) });
    onTestFinished(() => provider.close());
    const locks = await createLocks(provider, { ttl: 1_000 });
    onTestFinished(() => locks.close());
    for (const key of [newKey(), newKey()]) await (await locks.acquire(key)).release();
    expect(notices.map(({ code }) => code)).toEqual(["GALERA"]);
    expect(notices[0]?.severity).toBe(strategy === "version" ? "warning" : "critical");
    expect(notices[0]?.message).toMatch(/a Galera cluster \(1 now\).*: let all processes use one node$/);
  },
);

test.skipIf(node === undefined)("a Galera node causes a warning when the backend is configured by URL", async () => {
  const locks = await createLocks({ url: node?.url ?? "" });
  onTestFinished(() => locks.close());
  const codes: string[] = [];
  locks.on("warning", ({ code }) => codes.push(code));
  await (await locks.acquire(newKey())).release();
  expect(codes).toEqual(["GALERA"]);
});

test.runIf(isSelected("mysql"))("a member of a group with several primaries is reported", async () => {
  const member = await startMysql({
    "plugin-load-add": "group_replication.so",
    "group-replication-start-on-boot": "OFF",
    "group-replication-single-primary-mode": "OFF",
  });
  onTestFinished(() => member.stop());
  const notices: ProviderNotice[] = [];
  const provider = sqlProvider({ url: member.url }, { strategy: "advisory", emit: (notice) => notices.push(notice) });
  onTestFinished(() => provider.close());
  await provider.connect();
  expect(notices.map(({ code }) => code)).toEqual(["GROUP_REPLICATION"]);
});

test.each(others)("an ordinary $name server is not reported", async ({ database }) => {
  const notices: ProviderNotice[] = [];
  const provider = sqlProvider({ url: database.url }, { emit: (notice) => notices.push(notice) });
  onTestFinished(() => provider.close());
  await provider.connect();
  expect(notices).toEqual([]);
});
