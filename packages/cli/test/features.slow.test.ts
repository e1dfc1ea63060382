import { execFile } from "node:child_process";
import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { type BackendSource, createLocks, type Feature, isLockError, type Locks, type LocksOptions } from "@dlock/core";
import { acquireById, createTicket, leader, once, runNow, wantedSignal } from "@dlock/core/recipes";
import {
  type Backend,
  isSelected,
  openMariadb,
  openMongoDB,
  openMysql,
  openPostgres,
  startRedis,
  startRedisQuorum,
  startZooKeeper,
} from "@dlock/testbed";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { dlock, folder, program, sqlite } from "./dlock.js";
import { skipWithout } from "./shell.js";

/** Starts a server on first use, and keeps it for the whole file. */
function lazily<Server extends { stop(): Promise<unknown> }>(
  open: () => Promise<Server>,
  urlOf: (server: Server) => string,
) {
  let server: Promise<Server> | undefined;
  afterAll(async () => (await server)?.stop());
  return async (query = ""): Promise<string> => {
    server ??= open();
    return urlOf(await server) + query;
  };
}

const urlOf = ({ url }: { readonly url: string }): string => url;
const redis = lazily(startRedis, urlOf);
const quorum = lazily(
  () => startRedisQuorum(3),
  ({ nodes }) => `redis+quorum://${nodes.map(({ host, port }) => `${host}:${port}`).join(",")}`,
);
const sql = {
  postgres: lazily(openPostgres, urlOf),
  mariadb: lazily(openMariadb, urlOf),
  mysql: lazily(openMysql, urlOf),
};
const zookeeper = lazily(
  () => startZooKeeper({ tickTime: "2000" }),
  ({ url }) => `${url}/locks`,
);
const advisory = () => sql.postgres("?strategy=advisory");
const forUpdate = () => sql.postgres("?strategy=for-update");
const migrationTo = (to: () => Promise<string>) => async () => ({ migrate: { from: "memory:", to: await to() } });
const newKey = (): string => String(randomInt(2 ** 40));
const day = 86_400_000;

type Row = readonly [server: Backend | "no server", variant: string, where: () => Promise<BackendSource>];
const selected = (rows: readonly Row[]) => rows.filter(([server]) => server === "no server" || isSelected(server));

const backends = selected([
  ["no server", "memory", async () => "memory:"],
  ["no server", "SQLite", async () => sqlite()],
  ...["", "?order=none", "?layout=redisson"].map((query): Row => ["redis", query, () => redis(query)]),
  ["redis", "quorum", quorum],
  ...(["postgres", "mariadb", "mysql"] as const).flatMap((server) =>
    ["", "?queue=false", "?strategy=for-update", "?strategy=advisory"].map((query): Row => [
      server,
      query,
      () => sql[server](query),
    ]),
  ),
  ["postgres", "numeric keys", () => sql.postgres("?strategy=advisory&keys=numeric")],
  ["mongodb", "", lazily(openMongoDB, urlOf)],
  ...["", "?order=none"].map((query): Row => ["zookeeper", query, () => zookeeper(query)]),
  ["redis", "in a migration", migrationTo(redis)],
  ["postgres", "for-update in a migration", migrationTo(forUpdate)],
  ["zookeeper", "in a migration", migrationTo(zookeeper)],
]);

const calls: readonly (readonly [Feature, (locks: Locks, key: string) => Promise<unknown>])[] = [
  ["readers", (locks, key) => locks.withLock(key, { mode: "shared" }, () => {})],
  ["semaphores", (locks, key) => locks.withLock(key, { limit: 3 }, () => {})],
  ["cooldowns", (locks, key) => locks.withLock(key, (lock) => lock.expireIn(1_000))],
  ["tickets", (locks, key) => locks.withLock(key, (lock) => createTicket(lock, { ttl: 5_000 }))],
  ["tickets", (locks, key) => acquireById(locks, key, "checkout", { ttl: 5_000 })],
  ["downgrade", (locks, key) => locks.withLock(key, (lock) => lock.downgrade())],
  ["wantedSignal", (locks, key) => locks.withLock(key, (lock) => wantedSignal(lock))],
];

async function isAccepted(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (!isLockError(error, "LOCK_CONFIG")) throw error;
    return false;
  }
}

/** Opens locks for one test, and collects the messages of their `IGNORED_TTL` warnings. */
async function open(where: BackendSource, options?: LocksOptions) {
  const warnings: string[] = [];
  const locks = await createLocks(where, options);
  locks.on("warning", ({ code, message }) => {
    if (code === "IGNORED_TTL") warnings.push(message);
  });
  onTestFinished(() => locks.close());
  return { locks, warnings };
}

describe.for(backends)("%s %s", ([, , whereOf]) => {
  test("the startup check agrees with the real call for each feature", async () => {
    const where = await whereOf();
    const { locks, warnings } = await open(where, { connect: true });
    for (const [feature, call] of calls) {
      const starts = await isAccepted(createLocks(where, { uses: [feature] }).then((checked) => checked.close()));
      expect({ [feature]: starts }).toEqual({ [feature]: await isAccepted(call(locks, newKey())) });
    }
    expect(warnings).toEqual([]);
  });

  test.for(["ttl", "extend"])("a longer %s either applies or warns once", async (how) => {
    const { locks, warnings } = await open(await whereOf());
    for (const key of [newKey(), newKey()]) {
      await locks.withLock(key, how === "ttl" ? { ttl: 120_000 } : {}, async (lock) => {
        if (how === "extend") await lock.extend(120_000);
        expect(warnings).toHaveLength(lock.certainFor() > 30_000 ? 0 : 1);
      });
    }
  });
});

describe.runIf(isSelected("zookeeper"))("with a short session timeout", () => {
  const shortSession = () => zookeeper("?sessionTimeout=12000");
  const lead = async (locks: Locks, ttl?: number): Promise<void> => {
    for await (const _ of leader(locks, newKey(), { ttl }).terms()) break;
  };

  test("dlock's own defaults and renewals cause no warning", async () => {
    const { locks, warnings } = await open(await shortSession());
    const job = newKey();
    await locks.withLock(newKey(), (lock) => lock.extend());
    await lead(locks);
    await once(locks, job, { every: day }, () => {});
    await once(locks, newKey(), { every: day, ttl: 300 }, () => sleep(300));
    await runNow(locks, job, () => {});
    expect(warnings).toEqual([]);
  });

  test.for<[string, LocksOptions, (locks: Locks) => Promise<unknown>]>([
    ["createLocks", { ttl: 30_000 }, (locks) => locks.withLock(newKey(), () => {})],
    ["a job", {}, (locks) => once(locks, newKey(), { every: day, ttl: 30_000 }, () => {})],
    ["runNow", {}, (locks) => runNow(locks, newKey(), { ttl: 30_000 }, () => {})],
    ["a leader", {}, (locks) => lead(locks, 30_000)],
  ])("a ttl that the user gave to %s does", async ([, options, call]) => {
    const { locks, warnings } = await open(await shortSession(), options);
    await call(locks);
    expect(warnings).toEqual([
      expect.stringMatching(/ttl of 30000 ms.*paused or disconnected.*12000 ms.*sessionTimeout/),
    ]);
  });

  test("the command warns only on a terminal", async (context) => {
    const url = await shortSession();
    for (const command of [["run"], ["once", "--every", "1s"]]) {
      expect(await dlock(url, ...command, "--ttl", "2m", newKey(), "--", "true")).toMatchObject({
        status: 0,
        stderr: "",
      });
    }
    skipWithout(context, ["terminal"]);
    const line = `"${process.execPath}" "${program}" --url "${url}" run --ttl 2m job -- true`;
    expect((await promisify(execFile)("script", ["-qefc", line, "/dev/null"])).stdout).toContain("sessionTimeout");
  });
});

test.runIf(isSelected("postgres"))("on a connection, the warning names the ttl of the acquisition", async () => {
  const { locks, warnings } = await open(await advisory());
  await locks.withLock(newKey(), (lock) => lock.extend(120_000));
  expect(warnings).toEqual([expect.stringContaining("raise the ttl with which you acquire the lock")]);
});

test.for(
  selected([
    ["redis", "quorum", quorum],
    ["postgres", "for-update", forUpdate],
  ]),
)("runNow names the limit of %s %s", async ([, variant, where]) => {
  const { locks } = await open(await where());
  const key = newKey();
  await once(locks, key, { every: day }, () => {});
  const message = expect.stringMatching(`${variant}.* does not record that a run has finished`);
  await expect(runNow(locks, key, () => {})).rejects.toMatchObject({ code: "LOCK_TIMEOUT", message });
});

test.runIf(isSelected("postgres"))("a job that gets no connection from for-update says so", async () => {
  const { locks } = await open(`${await forUpdate()}&connections=2`, { backendTimeout: 1_000 });
  for (const key of [newKey(), newKey()]) await once(locks, key, { every: day }, () => {});
  const message = expect.stringMatching(/all 2 connections are in use.*Raise "connections"/);
  await expect(once(locks, newKey(), { every: 4_000 }, () => {})).rejects.toMatchObject({
    code: "LOCK_BACKEND",
    message,
  });
});

test("doctor lists what each backend and a migration lack, and still succeeds", async () => {
  const file = `${folder()}/dlock.config.json`;
  const backends = { old: sqlite(), new: "memory:", moving: { migrate: { from: "old", to: "new" } } };
  writeFileSync(file, JSON.stringify({ backends, default: "moving" }));
  const { status, stdout } = await dlock(file, "doctor");
  expect(status).toBe(0);
  expect(stdout.match(/(?<=^ok +features +)\S.*|^the migration.*/gm)).toEqual([
    "it lacks wantedSignal",
    "none is known to be missing",
    "the migration from old to new",
    "it lacks tickets, wantedSignal; of these, the old backend had tickets",
  ]);
});
