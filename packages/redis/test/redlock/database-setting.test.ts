import Redlock from "@dlock/redis/redlock";
import { startRedis } from "@dlock/testbed";
import { Redlock as Fork } from "@sesamecare-oss/redlock";
import { Cluster, Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, expect, onTestFinished, test } from "vitest";

const server = await startRedis();
afterAll(() => server.stop());

function connect(db: number): Redis {
  const client = new Redis(server.url, { db, lazyConnect: true });
  onTestFinished(() => client.disconnect());
  return client;
}

test.each([{}, { db: 2 }])("a client of the fork's database shares its locks: %o", async (settings) => {
  const client = connect(1);
  const duplicate = client.duplicate({ db: settings.db ?? 0 });
  onTestFinished(() => duplicate.disconnect());
  const fork = new Fork([client], { ...settings, retryCount: 0 });
  const dropIn = new Redlock([duplicate], { ...settings, retryCount: 0 });
  const lock = await fork.acquire(["page"], 60_000);
  await expect(dropIn.acquire(["page"], 60_000)).rejects.toThrow("quorum");
  await lock.release();
  await dropIn.acquire(["page"], 60_000);
  await expect(fork.acquire(["page"], 60_000)).rejects.toThrow("quorum");
});

test("a db that is not the client's is refused", () => {
  const refusal = /database 1, not in db: 0.* pass a client of database 0.* remove db/;
  expect(() => new Redlock([connect(0), connect(1), connect(1)], { db: 0 })).toThrow(refusal);
  expect(() => new Redlock([createClient({ url: `${server.url}/1` })], { db: 0 })).toThrow(refusal);
});

test("nothing is refused without db, for the client's own database, or for a cluster", async () => {
  expect(new Redlock([connect(1)])).toBeInstanceOf(Redlock);
  const selected = connect(0);
  await selected.select(1);
  const options = { lazyConnect: true };
  const cluster = new Cluster([server.url], options);
  expect(new Redlock([connect(1), new Redis(`${server.url}/1`, options), selected, cluster], { db: 1 })).toBeInstanceOf(
    Redlock,
  );
});
