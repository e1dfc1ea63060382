import { isSelected, startMariadb, startMongoDB, startPostgres, startRedis, startZooKeeper } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";
import { dlock } from "./dlock.js";

const usual = [
  ["redis", "", startRedis],
  ["postgres", "?strategy=for-update", startPostgres],
] as const;
const costly = [
  ["postgres", "", startPostgres],
  ["postgres", "?strategy=advisory", startPostgres],
  ["mariadb", "", startMariadb],
  ["mariadb", "?strategy=for-update", startMariadb],
  ["mongodb", "", startMongoDB],
  ["zookeeper", "/locks", startZooKeeper],
] as const;
const rows = [...usual, ...(process.env["DLOCK_TEST_ALL"] ? costly : [])].filter(([name]) => isSelected(name));

test.for(rows)("doctor passes a healthy server that is 350 ms away: %s%s", async ([, suffix, start]) => {
  const server = await start();
  onTestFinished(() => server.stop());
  const link = await server.link();
  link.delay(175);
  const { status, stdout } = await dlock(link.url + suffix, "doctor");
  expect(stdout).toMatch(/^ok +rights [^]*^warn +round trip /m);
  expect(status, stdout).toBe(0);
});
