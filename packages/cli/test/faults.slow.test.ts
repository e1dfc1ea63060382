import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import {
  isSelected,
  openMariadb,
  openMongoDB,
  openPostgres,
  openRedis,
  openZooKeeper,
  startRedis,
} from "@dlock/testbed";
import { acquireClaim, requestFor } from "@dlock/testbed/kit";
import { zookeeperProvider } from "@dlock/zookeeper";
import { describe, expect, onTestFinished, test } from "vitest";
import { tableOfPs } from "../src/processes/process-table.js";
import { dlock, folder, ignoringSigterm, printLivePids, program, sqlite, start, stopAfterTest } from "./dlock.js";

const isAll = Boolean(process.env["DLOCK_TEST_ALL"]);
const rounds = isAll ? 25 : 1;
const together = 8;

interface Target {
  readonly url: string;
  readonly link?: () => Promise<{ readonly url: string; freeze(): void }>;
}

async function onServer(opening: Promise<Required<Target> & { stop(): Promise<unknown> }>, rest = ""): Promise<Target> {
  const server = await stopAfterTest(opening);
  const link = async () => {
    const proxy = await server.link();
    return { url: proxy.url + rest, freeze: () => proxy.freeze() };
  };
  return { url: server.url + rest, link };
}

const targets = [
  ["redis", () => onServer(openRedis())],
  ["postgres", () => onServer(openPostgres())],
  ["mongodb", () => onServer(openMongoDB())],
  ["zookeeper", () => onServer(openZooKeeper(), "/cli?sessionTimeout=4000")],
  ["sqlite", async (): Promise<Target> => ({ url: sqlite() })],
] as const;

type Fault = "frozen link" | "SIGKILL" | "SIGSTOP";

/** Resolves with the next command's output: any surviving PIDs of the first command, then the number of PIDs. */
async function survivors({ url, link }: Target, key: string, fault: Fault) {
  const pids = `${folder()}/pids`;
  const proxy = fault === "frozen link" ? await link?.() : undefined;
  const first = start(proxy?.url ?? url, "run", key, "--ttl", "4s", "--", "sh", "-c", ignoringSigterm(pids));
  await first.printed("began");
  const next = dlock(url, "run", key, "--", "sh", "-c", `${printLivePids(pids)}; wc -l < ${pids}`);
  if (fault === "frozen link") proxy?.freeze();
  else first.child.kill(fault);
  const { stdout } = await next;
  first.child.kill("SIGCONT");
  expect((await first.ended).status).toBe(fault === "SIGKILL" ? "SIGKILL" : 124);
  return stdout.trim();
}

async function expectNoSurvivors(name: string, target: Target, faults: readonly Fault[]) {
  const runs = faults.flatMap((fault) => Array.from({ length: rounds }, () => fault)).entries();
  const dead = new Map<string, number>();
  const lane = async () => {
    for (const [index, fault] of runs) {
      // The next command found four PIDs, and none of them was alive.
      expect(await survivors(target, `k${index}`, fault), fault).toBe("4");
      dead.set(fault, (dead.get(fault) ?? 0) + 1);
    }
  };
  await Promise.all(Array.from({ length: together }, lane));
  if (rounds > 1) console.log(name, [...dead].map(([fault, count]) => `${fault}: ${count} of ${rounds}`).join(", "));
}

// To the command, the leases of PostgreSQL and MongoDB are like those of Redis.
const wanted = targets.filter(([name]) => isAll || !["postgres", "mongodb"].includes(name));

describe.each(wanted.filter(([name]) => name === "sqlite" || isSelected(name)))("on %s", (name, open) => {
  test("commands exclude each other; list shows the running command, and release ends it", { retry: 0 }, async () => {
    const [{ url }, inside] = [await open(), `${folder()}/inside`];
    const section = () => dlock(url, "run", "k", "--", "sh", "-c", `mkdir ${inside} && sleep 0.3 && rmdir ${inside}`);
    const ended = await Promise.all([section(), section(), section()]);
    expect(ended.map(({ status }) => status)).toEqual([0, 0, 0]);

    const running = start(url, "run", "shown", "--ttl", "4s", "--", "sh", "-c", "echo began; exec sleep 300");
    await running.printed("began");
    const { holders } = JSON.parse((await dlock(url, "list", "sh*", "--json")).stdout);
    expect((await dlock(url, "release", "shown", "--token", holders[0].fencingToken, "--yes")).status).toBe(0);
    expect((await running.ended).status).toBe(124);
  });

  test("the command and its children are dead before the next one starts", async () => {
    const target = await open();
    await expectNoSurvivors(name, target, ["SIGKILL", "SIGSTOP", ...(target.link ? (["frozen link"] as const) : [])]);
  });
});

const byConnection = [
  ["postgres", "advisory", openPostgres],
  ["postgres", "for-update", openPostgres],
  ["mariadb", "advisory", openMariadb],
  ["mariadb", "for-update", openMariadb],
] as const;

test.each(byConnection.slice(0, isAll ? undefined : 1).filter(([name]) => isSelected(name)))(
  "on %s with %s, the connection outlives a dlock that is killed: the command is dead before the next one starts",
  async (name, strategy, open) =>
    expectNoSurvivors(`${name} ${strategy}`, await onServer(open(), `?strategy=${strategy}`), ["SIGKILL"]),
);

test.runIf(isSelected("redis"))("the watcher inherits no connection if the lock is a lease", async () => {
  const { url, client } = await stopAfterTest(startRedis());
  const running = start(url, "run", "k", "--ttl", "5m", "--", "sh", "-c", 'trap "" TERM; echo $$ began; exec sleep 60');
  await running.printed("began");
  onTestFinished(() => void process.kill(Number.parseInt(running.output.stdout), "SIGKILL"));
  running.child.kill("SIGKILL");
  await expect.poll(() => client.info("clients")).toMatch(/^connected_clients:1\b/m);
});

test.runIf(isSelected("postgres"))(
  "dlock once stays alive for the tick if the lock ends with its process",
  async () => {
    const { url } = await onServer(openPostgres(), "?strategy=advisory");
    const tick = () => start(url, "once", "k", "--every", "1h", "--", "echo", "ran");
    const first = tick();
    await first.printed("ran");
    expect(await tick().ended).toMatchObject({ status: 0, stdout: "" });
    first.child.kill("SIGTERM");
    expect((await first.ended).status).toBe(0);
  },
);

test.runIf(isSelected("zookeeper"))(
  "on ZooKeeper, dlock release names the hold that an older token may refer to",
  async () => {
    const { url } = await onServer(openZooKeeper(), "/older");
    const provider = zookeeperProvider({ url });
    onTestFinished(() => provider.close());
    const claim = provider.claim(requestFor("k", { owner: "web:1" }));
    const fencingToken = await acquireClaim(claim);
    await claim.raise!(fencingToken + 1_000_000n);
    const release = (...args: string[]) => dlock(url, "release", "k", "--yes", ...args);
    const [plain, json] = await Promise.all([
      release("--token", `${fencingToken}`),
      release("--token", `${fencingToken}`, "--json"),
    ]);
    expect(JSON.parse(json.stdout)).toEqual({ key: "k", ended: [], certain: false });
    const [, shown] = /may be the hold of web:1, which shows token (\d+) now/.exec(plain.stderr) ?? [];
    expect([plain.status, (await release("--token", `${shown}`, "--grace", "0")).status]).toEqual([1, 0]);
  },
);

test("when its watcher is killed, dlock kills the command itself", async () => {
  const pids = `${folder()}/pids`;
  const running = start(sqlite(), "run", "k", "--", "sh", "-c", ignoringSigterm(pids));
  await running.printed("began");
  const watcher = execFileSync("pgrep", ["-P", String(running.child.pid), "-f", "watcher-program"]);
  process.kill(Number(watcher), "SIGKILL");
  expect((await running.ended).status).toBe(124);
  expect(execFileSync("sh", ["-c", printLivePids(pids)], { encoding: "utf8" })).toBe("");
});

test.runIf(spawnSync("tmux", ["-V"]).status === 0)(
  "in a terminal the command reads /dev/tty, and dies with dlock while the shell survives",
  async () => {
    const home = folder();
    const tmux = (...args: string[]) => execFileSync("tmux", ["-S", `${home}/tmux`, ...args], { encoding: "utf8" });
    const screen = () => tmux("capture-pane", "-p", "-J");
    writeFileSync(
      `${home}/job`,
      `echo $PPID > dlock; read word < /dev/tty; echo got-$word\n${ignoringSigterm("pids")}`,
    );
    tmux("-f", "/dev/null", "new-session", "-d", "-c", home, "sh");
    onTestFinished(() => void tmux("kill-server"));
    const line = `${process.execPath} ${program} run k --url ${sqlite()} --ttl 4s -- sh job; echo status-$?`;
    tmux("send-keys", line, "Enter", "typed", "Enter");
    await expect.poll(screen).toMatch(/got-typed\s+began/);
    process.kill(Number(readFileSync(`${home}/dlock`, "utf8")), "SIGKILL");
    await expect.poll(() => execFileSync("sh", ["-c", printLivePids(`${home}/pids`)], { encoding: "utf8" })).toBe("");
    await expect.poll(screen).toContain("status-137");
  },
);

test("without /proc, processes are listed with ps", () => {
  expect(tableOfPs()).toContainEqual(expect.objectContaining({ pid: process.pid, parent: process.ppid }));
});
