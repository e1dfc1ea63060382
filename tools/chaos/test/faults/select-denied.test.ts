import { isSelected, startRedis, type StartedRedis } from "@dlock/testbed";
import { Random } from "@dlock/testbed/random";
import { afterEach, describe, expect, test } from "vitest";
import { application } from "../../src/environments/redis/redis-application.js";
import type { FaultContext } from "../../src/faults/fault.js";
import { selectDenied } from "../../src/faults/redis/select-denied.js";

const context = { random: new Random(1) } as FaultContext;
let redis: StartedRedis;
const clients: StartedRedis["client"][] = [];

afterEach(async () => {
  for (const client of clients.splice(0)) client.disconnect();
  await redis.stop();
});

/** Creates a client that reconnects automatically, and continues even if it cannot select its database. */
function connect(): StartedRedis["client"] {
  const client = redis.client.duplicate({
    username: application.user,
    password: "secret",
    db: application.database,
    lazyConnect: true,
    retryStrategy: () => 10,
  });
  clients.push(client.on("error", () => {}));
  return client;
}

async function databases(): Promise<readonly string[]> {
  const list = String(await redis.client.call("CLIENT", "LIST")).split("\n");
  return list.filter((line) => line.includes(" user=app ")).flatMap((line) => /\bdb=(\d+)/.exec(line)?.[1] ?? []);
}

describe.runIf(isSelected("redis"))("select-denied", () => {
  test("closes half of the connections, which reconnect to the wrong database", async () => {
    redis = await startRedis(application.config);
    await Promise.all([connect(), connect(), connect(), connect()].map((client) => client.connect()));
    const heal = await selectDenied([redis.client], application.user).inject(context);
    await expect.poll(async () => (await databases()).toSorted()).toEqual(["0", "0", "3", "3"]);
    expect(await heal?.()).toBe(true);
    await expect.poll(databases).toEqual(["3", "3", "3", "3"]);
  });

  test("has no effect if no client reconnects during the fault", async () => {
    redis = await startRedis(application.config);
    const heal = await selectDenied([redis.client], application.user).inject(context);
    expect(await heal?.()).toBe(false);
  });

  test("keeps the application's user after a restart without data", async () => {
    redis = await startRedis(application.config);
    await redis.server.restart({ keepData: false });
    await connect().connect();
    await expect.poll(databases).toEqual(["3"]);
  });
});
