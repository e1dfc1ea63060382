import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { createLocks, type Lock, type Locks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import type { Strategy } from "@dlock/sql";
import {
  addMysqlUser,
  addPostgresUser,
  type Database,
  ensureInstalled,
  isSelected,
  Proxy,
  startMariadb,
  startPostgres,
  startReplicatedMariadb,
  startReplicatedMysql,
  startReplicatedPostgres,
} from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";

const strategies: readonly Strategy[] = ["version", "for-update", "advisory"];
const dayMs = 86_400_000;
/** Longer than any procedure takes, even on a busy machine. */
const patienceMs = 60_000;

async function open(url: string, strategy: Strategy): Promise<Locks> {
  const login = url.startsWith("postgres") ? "" : "&allowPublicKeyRetrieval=true";
  const where = `${url}?strategy=${strategy}&table=${strategy.replace("-", "_")}_locks${login}`;
  const locks = await createLocks(where, { waitTimeout: patienceMs, backendTimeout: patienceMs, on: { warning() {} } });
  // Closing would otherwise wait until the attempts that the procedure interrupted can no longer take effect.
  onTestFinished(() => locks.close({ grace: 0, timeout: 500 }));
  return locks;
}

/** Lets two clients compete for one key, and records everything that a procedure must not cause. */
async function startTraffic(url: string, strategy: Strategy) {
  const faults: string[] = [];
  let [sections, lastToken, isRunning] = [0, 0n, true];
  // Only a lease outlives its connection. The server passes any other lock on while its holder is still working.
  const mayBeLost = strategy !== "version";
  const runSection = async ({ fencingToken, signal }: Lock) => {
    if (fencingToken <= lastToken) faults.push(`${strategy}: a token went back`);
    lastToken = fencingToken;
    await sleep(5);
    const isOverlapped = lastToken !== fencingToken;
    const wasTold = mayBeLost && signal.aborted;
    if (isOverlapped && !wasTold) faults.push(`${strategy}: two holders`);
    sections += 1;
  };
  const compete = async (locks: Locks) => {
    for (;;) {
      if (!isRunning) return;
      await locks.withLock("contended", runSection).catch((error: Error & { code: string }) => {
        if (!mayBeLost || error.code !== "LOCK_LOST") faults.push(`${strategy}: ${error.message}`);
      });
    }
  };
  const clients = [await open(url, strategy), await open(url, strategy)].map(compete);
  const stop = async () => {
    isRunning = false;
    await Promise.all(clients);
    return faults;
  };
  onTestFinished(async () => void (await stop()));
  const untilProgress = async () => {
    const goal = sections + 10;
    await until(() => sections >= goal, patienceMs);
  };
  return { untilProgress, stop };
}

/** Runs each procedure under traffic with every strategy, and checks that the locks and a job's mark survive. */
async function expectLocksToSurvive(url: string, ...procedures: readonly (() => Promise<void>)[]) {
  const idle = await Promise.all(strategies.map((strategy) => open(url, strategy)));
  for (const locks of idle) await locks.withLock("idle", () => {});
  const holder = await open(url, "version");
  const held = await holder.acquire("long");
  let runs = 0;
  const runJob = (locks: Locks) => once(locks, "daily", { every: dayMs }, () => (runs += 1));
  await runJob(holder);
  const traffic = await Promise.all(strategies.map((strategy) => startTraffic(url, strategy)));
  const untilProgress = () => Promise.all(traffic.map((clients) => clients.untilProgress()));

  await untilProgress();
  for (const procedure of procedures) {
    await procedure();
    await untilProgress();
  }

  expect((await Promise.all(traffic.map((clients) => clients.stop()))).flat()).toEqual([]);
  for (const locks of idle) expect(await locks.tryWithLock("idle", () => "ran")).toMatchObject({ result: "ran" });
  const newcomer = await open(url, "version");
  expect(await newcomer.tryAcquire("long")).toBeUndefined();
  expect(await held.release()).toBe(true);
  await runJob(newcomer);
  expect(runs).toBe(1);
}

const replicated = [
  { name: "postgres", start: startReplicatedPostgres },
  { name: "mariadb", start: startReplicatedMariadb },
  { name: "mysql", start: startReplicatedMysql },
] as const;

test.each(replicated.filter(({ name }) => isSelected(name)))(
  "locks survive a planned switchover of $name, and the switch back",
  async ({ start }) => {
    const pair = await start();
    onTestFinished(() => pair.stop());
    const switchover = () => pair.switchover();
    await expectLocksToSurvive(pair.url, switchover, switchover);
  },
);

async function copyPostgres(former: Database, next: Database) {
  await former.query("ALTER DATABASE postgres SET default_transaction_read_only = on");
  await former.query("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = 'app'");
  // The server runs its own tools, because pg_dump must not be older than the server.
  const [{ setting: tools } = {}] = await next.query("SELECT setting FROM pg_config WHERE name = 'BINDIR'");
  const dump = `${String(tools)}/pg_dump -Fc ${former.url} | ${String(tools)}/pg_restore -d ${next.url}`;
  await next.query(`COPY (SELECT WHERE false) TO PROGRAM '${dump}'`);
}

/** An installation blocks the event loop and can outlast a lease, so it must end before any lock is taken. */
async function startMariadbWithTools() {
  await ensureInstalled({ name: "mariadb-dump", files: ["/usr/bin/mariadb-dump"], apt: ["mariadb-client"] });
  return startMariadb();
}

async function copyMariadb(former: Database, next: Database) {
  const login = ({ url, host, port }: Database) =>
    `--no-defaults --skip-ssl --protocol=tcp -h ${host} -P ${port} -u dlock -p${new URL(url).password}`;
  await former.query("SET GLOBAL read_only = 1");
  const dump = `mariadb-dump ${login(former)} --single-transaction dlock | mariadb ${login(next)} dlock`;
  await promisify(execFile)("sh", ["-c", dump]);
}

const moved = [
  {
    name: "postgres",
    start: startPostgres,
    addUser: addPostgresUser,
    setPassword: "ALTER ROLE app PASSWORD",
    copy: copyPostgres,
  },
  {
    name: "mariadb",
    start: startMariadbWithTools,
    addUser: (database: Database) => addMysqlUser(database, "NONE"),
    setPassword: "ALTER USER app IDENTIFIED BY",
    copy: copyMariadb,
  },
] as const;

test.each(moved.filter(({ name }) => isSelected(name)))(
  "locks survive a move to another $name server that includes dlock's tables",
  async ({ start, addUser, setPassword, copy }) => {
    const former = await start();
    onTestFinished(() => former.stop());
    const next = await start();
    onTestFinished(() => next.stop());
    const url = new URL(await addUser(former));
    await addUser(next);
    await next.query(`${setPassword} '${url.password}'`);
    const address = await Proxy.start(former.port);
    onTestFinished(() => address.close());
    url.port = String(address.port);

    await expectLocksToSurvive(url.href, async () => {
      await copy(former, next);
      await former.server.kill();
      address.moveTo(next.port);
    });
  },
);
