import { createLocks } from "@dlock/core";
import { isSelected, openPostgres, startRedisQuorum } from "@dlock/testbed";
import { expect, test } from "vitest";
import { dlock, stopAfterTest } from "./dlock.js";

async function release(url: string, ...args: string[]) {
  return JSON.parse((await dlock(url, "release", ...args, "--json")).stdout);
}

test.runIf(isSelected("redis"))("dlock release finds a hold whose majority includes a dead member", async () => {
  const { url, nodes } = await stopAfterTest(startRedisQuorum(3));
  // The other member of this hold's majority is the dead one.
  await using member = await createLocks(nodes[0]!.url, { owner: "web:1", ttl: 600_000 });
  await member.acquire("k");
  await nodes[1]!.server.kill();

  expect(await release(url, "free", "--any")).toMatchObject({ ended: [], certain: true });
  expect(await release(url, "k", "--any")).toMatchObject({ ended: [], certain: false });
  expect(await release(url, "k", "--token", "1")).toMatchObject({ ended: [], certain: false });
  expect((await member.inspect("k")).holders).toHaveLength(1);
  expect(await release(url, "k", "--any", "--yes", "--grace", "0")).toMatchObject({ ended: [{ owner: "web:1" }] });
  expect((await member.inspect("k")).holders).toEqual([]);
});

test.runIf(isSelected("postgres"))("with for-update, only a forced release rules out an unlisted token", async () => {
  const url = new URL((await stopAfterTest(openPostgres())).url);
  url.searchParams.set("strategy", "for-update");
  expect(await release(url.href, "k", "--any")).toMatchObject({ certain: true });
  expect(await release(url.href, "k", "--token", "1")).toMatchObject({ certain: false });
  expect(await release(url.href, "k", "--token", "1", "--yes")).toMatchObject({ certain: true });
});
