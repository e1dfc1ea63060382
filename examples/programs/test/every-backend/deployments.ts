import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Config, Feature } from "@dlock/core";
import * as testbed from "@dlock/testbed";

export type Source = string | Config;

export interface Running {
  readonly source: Source;
  /** The same locks over a link with a delay, which widens the races between instances. */
  readonly distant: Source;
  stop(): Promise<unknown>;
}

export interface Deployment {
  readonly name: string;
  readonly isSelected: boolean;
  /** The features that it lacks, of those that recipes need. */
  readonly lacks: readonly Feature[];
  start(): Promise<Running>;
}

interface Server {
  readonly url: string;
  link(): Promise<{ readonly url: string; delay(ms: number): void }>;
  stop(): Promise<unknown>;
}

const delayMs = 3;
const { isSelected } = testbed;

async function onServer(start: () => Promise<Server>, suffix = ""): Promise<Running> {
  const server = await start();
  const link = await server.link();
  link.delay(delayMs);
  return { source: server.url + suffix, distant: link.url + suffix, stop: () => server.stop() };
}

async function inMemory(): Promise<Running> {
  const source = `memory:${crypto.randomUUID()}`;
  return { source, distant: source, stop: async () => {} };
}

async function inFile(): Promise<Running> {
  const folder = mkdtempSync(join(tmpdir(), "dlock-recipes-"));
  const source = `sqlite:${join(folder, "locks.db")}`;
  return { source, distant: source, stop: async () => rmSync(folder, { recursive: true }) };
}

async function onQuorum(): Promise<Running> {
  const quorum = await testbed.startRedisQuorum();
  const link = await quorum.link();
  link.delay(delayMs);
  const distant = `redis+quorum://${link.addresses.map(({ host, port }) => `${host}:${port}`).join()}`;
  return { source: quorum.url, distant, stop: () => quorum.stop() };
}

async function inMigration(): Promise<Running> {
  const [from, to] = await Promise.all([onServer(testbed.startRedis), onServer(testbed.startPostgres)]);
  const config = (way: "source" | "distant") =>
    ({
      backends: { from: from[way], to: to[way], moving: { migrate: { from: "from", to: "to" } } },
      default: "moving",
    }) as Config;
  return { source: config("source"), distant: config("distant"), stop: () => Promise.all([from.stop(), to.stop()]) };
}

const sqlServers = [
  ["postgres", testbed.startPostgres],
  ["mariadb", testbed.startMariadb],
  ["mysql", testbed.startMysql],
] as const;

/** A recipe sees no difference between the servers with these strategies, so one server is enough for each. */
const isRepeated = (server: string, strategy: string): boolean =>
  !process.env["DLOCK_TEST_ALL"] && strategy === (server === "postgres" ? "for-update" : "advisory");

export const deployments: readonly Deployment[] = [
  { name: "memory", isSelected: true, lacks: [], start: inMemory },
  { name: "sqlite", isSelected: true, lacks: ["wantedSignal"], start: inFile },
  { name: "redis", isSelected: isSelected("redis"), lacks: [], start: () => onServer(testbed.startRedis) },
  {
    name: "quorum",
    isSelected: isSelected("redis"),
    lacks: ["semaphores", "tickets", "wantedSignal"],
    start: onQuorum,
  },
  ...sqlServers.flatMap(([server, start]) =>
    ["version", "advisory", "for-update"].map((strategy): Deployment => ({
      name: `${server} with ${strategy}`,
      isSelected: isSelected(server) && !isRepeated(server, strategy),
      lacks: strategy === "version" ? [] : ["semaphores", "cooldowns", "tickets", "wantedSignal"],
      start: () => onServer(start, `?strategy=${strategy}`),
    })),
  ),
  { name: "mongodb", isSelected: isSelected("mongodb"), lacks: [], start: () => onServer(testbed.startMongoDB) },
  {
    name: "zookeeper",
    isSelected: isSelected("zookeeper"),
    lacks: ["cooldowns", "tickets"],
    start: () => onServer(testbed.startZooKeeper, "/app"),
  },
  {
    name: "migration",
    isSelected: isSelected("redis") && isSelected("postgres"),
    lacks: ["tickets"],
    start: inMigration,
  },
];
