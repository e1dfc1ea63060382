// What each recipe promises, checked with the page's code in three instances that contend for its locks.
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Locks } from "@dlock/core";
import { startPostgres, startRedis } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import type { LanguageModel } from "ai";
import type { Queue, Worker } from "bullmq";
import express from "express";
import type { Hono } from "hono";
import type { Redis } from "ioredis";
import pg from "pg";
import { expect, onTestFinished } from "vitest";
import { edited, importCode } from "../import-block.js";
import { createModel } from "../language-model.js";

interface Trial {
  /** The code blocks of the recipe's section. */
  readonly blocks: readonly [string, ...string[]];
  readonly instances: readonly Locks[];
}

export interface Recipe {
  readonly page: string;
  readonly heading: string;
  /** The server that the recipe needs for its data, whichever backend has the locks. */
  readonly needs?: "redis" | "postgres";
  check(trial: Trial): Promise<void>;
}

/** Returns a function that yields the items in turn. */
function inTurn<Item>(items: readonly Item[]): () => Item {
  let count = 0;
  return () => items[count++ % items.length]!;
}

const times = <Result>(length: number, call: (index: number) => Promise<Result>) =>
  Promise.all(Array.from({ length }, (_, index) => call(index)));

/** Imports a block once for each instance. `importCode` passes its scope in a global, so they take turns. */
async function importInEach<Exports>(code: string, instances: readonly Locks[], scope = {}): Promise<Exports[]> {
  const imported: Exports[] = [];
  for (const locks of instances) imported.push(await importCode<Exports>(code, { ...scope, locks }));
  return imported;
}

/** Runs a complete program, each of whose lock calls goes to the next instance. */
async function runAcross<Exports>(program: string, instances: readonly Locks[]) {
  const code = edited(program, /^const locks = .*\n/m, "").replace("await locks.close();", "");
  const lines: string[] = [];
  const scope = { nextInstance: inTurn(instances), console: { log: (line: string) => lines.push(line) } };
  const exports = await importCode<Exports>(edited(code, /\blocks(?=[.,])/g, "nextInstance()"), scope);
  return { lines, exports };
}

/** Returns work that takes a moment, and records how many calls of it ran at the same time. */
function watchedWork() {
  const counts = { running: 0, peak: 0, ended: 0 };
  async function work(): Promise<void> {
    counts.running += 1;
    counts.peak = Math.max(counts.peak, counts.running);
    await sleep(10);
    counts.running -= 1;
    counts.ended += 1;
  }
  return { work, counts };
}

/** Serves an Express handler in each instance, and returns a function that yields their addresses in turn. */
async function serveInEach(code: string, instances: readonly Locks[], scope: object): Promise<() => string> {
  const addresses: string[] = [];
  for (const locks of instances) {
    const app = express();
    await importCode(code, { ...scope, app, locks });
    const server = app.listen(0, "127.0.0.1");
    onTestFinished(() => server.close().closeAllConnections());
    await once(server, "listening");
    addresses.push(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  }
  return inTurn(addresses);
}

async function withOwnRedis(code: string): Promise<string> {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  return edited(code, /redis:\/\/localhost:6379/g, redis.url);
}

async function chargesOnce({ blocks: [program], instances }: Trial): Promise<void> {
  const { lines } = await runAcross(program, instances);
  const outcomes = lines.map((line) => line.replace(/^\w+ click: /, ""));
  expect(outcomes.toSorted()).toEqual(["already paid", "paid", "the provider charges the customer"]);
}

async function migratesOnce({ blocks: [program], instances }: Trial): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "dlock-recipe-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const inFolder = edited(program, /"version\.txt"/g, JSON.stringify(join(folder, "version.txt")));
  const slowed = edited(inFolder, /(?<=nothing to do`;)/, "await new Promise((resolve) => setTimeout(resolve, 50));");
  const outcomes = (await runAcross(slowed, instances)).lines.map((line) => line.replace(/^instance \d: /, ""));
  expect(outcomes.toSorted()).toEqual(["migrated to version 2", "nothing to do", "nothing to do"]);
}

async function handlesWebhookOnce({ blocks: [program], instances }: Trial): Promise<void> {
  type Receiver = { receive: (eventId: string, handle: () => Promise<void>) => Promise<number> };
  const { exports } = await runAcross<Receiver>(
    edited(program, /^const ship = .*/ms, "export { receive };"),
    instances,
  );
  const { work, counts } = watchedWork();
  // Like a sender, this repeats the event until it is acknowledged.
  const deliver = async (index: number) => {
    await expect.poll(() => exports.receive("event-7", work), { interval: 20 + 7 * index }).toBe(200);
    return counts.ended;
  };
  expect(await times(4, deliver)).toEqual([1, 1, 1, 1]);
}

async function limitsConcurrency({ blocks: [program], instances }: Trial): Promise<void> {
  // The first request lasts until the second has begun, however busy the machine is.
  const patient = edited(program, "await setTimeout(50)", "do await setTimeout(50); while (peak < 2)");
  expect((await runAcross(patient, instances)).lines).toEqual(["6 requests, at most 2 at the same time"]);
}

async function limitsRate({ blocks: [code], instances }: Trial): Promise<void> {
  type Limiter = { admit: () => Promise<void> };
  const next = inTurn(await importInEach<Limiter>(`export async function admit() {${code}}`, instances));
  const startedAt = performance.now();
  const admittedAfterMs = await times(8, async () => {
    await next().admit();
    return performance.now() - startedAt;
  });
  // A busy machine can only make this count smaller. The margin is for a server that rounds its time.
  expect(admittedAfterMs.filter((ms) => ms < 990).length).toBeLessThanOrEqual(5);
}

async function interruptsReply({ blocks: [program], instances }: Trial): Promise<void> {
  const { lines } = await runAcross(program, instances);
  expect(lines).toEqual([
    "refused with 409",
    "cleaned up after a long question",
    "thinking about a long question: interrupted",
    "cleaned up after a correction",
    "thinking about a correction: done",
    "cleaned up after a client that left",
  ]);
}

async function savesInterruptedReply({ blocks: [code], instances }: Trial): Promise<void> {
  type Chat = {
    reply(request: Request, id: string, model: LanguageModel, save: () => Promise<void>): Promise<Response>;
  };
  const next = inTurn(await importInEach<Chat>(code, instances));
  const { model, turns } = createModel();
  const turnsAtSave: number[] = [];
  const save = async () => void turnsAtSave.push(await sleep(50).then(() => turns.length));
  const send = async () => {
    const response = await next().reply(
      new Request("http://localhost", { method: "POST", body: "Hi" }),
      "7",
      model,
      save,
    );
    return response.text();
  };
  const first = send();
  await expect.poll(() => turns.length).toBe(1);
  const second = send();
  await expect.poll(() => turns.length).toBe(2);
  turns[1]!.finish();
  expect(await Promise.all([first, second])).toEqual([
    expect.stringContaining('"abort"'),
    expect.stringContaining("world"),
  ]);
  expect(turnsAtSave).toEqual([1, 2]);
}

async function streamsInTurnWithExpress({ blocks: [code], instances }: Trial): Promise<void> {
  const { work, counts } = watchedWork();
  const next = await serveInEach(code, instances, { work });
  const bodies = await times(6, async () => (await fetch(`${next()}/export`)).text());
  expect([new Set(bodies), counts.peak]).toEqual([new Set(["started\ndone\n"]), 1]);
}

async function streamsInTurnWithHono({ blocks: [code], instances }: Trial): Promise<void> {
  const { work, counts } = watchedWork();
  const next = inTurn(await importInEach<{ app: Hono }>(code, instances, { work }));
  const bodies = await times(6, async () => (await next().app.request("/export")).text());
  expect([new Set(bodies), counts.peak]).toEqual([new Set(["data: started\n\ndata: done\n\n"]), 1]);
}

async function sellsInTurn({ blocks: [code], instances }: Trial): Promise<void> {
  const { work, counts } = watchedWork();
  const next = await serveInEach(code, instances, { sell: work });
  const statuses = await times(9, async () => (await fetch(`${next()}/buy/42`, { method: "POST" })).status);
  // On a busy machine, a request can outlast its `waitTimeout`, and gets 409.
  expect(statuses.filter((status) => status !== 409)).toEqual(Array.from({ length: counts.ended }, () => 200));
  expect(counts.peak).toBe(1);
}

async function refreshesOnce({ blocks: [code], instances }: Trial): Promise<void> {
  type Cache = { cache: Redis; cached(key: string, load: () => Promise<object>): Promise<string> };
  const caches = await importInEach<Cache>(await withOwnRedis(code), instances);
  onTestFinished(() => caches.forEach(({ cache }) => cache.disconnect()));
  const { work, counts } = watchedWork();
  const load = () => work().then(() => ({ value: `token ${counts.ended}`, lifetimeMs: 3_600_000 }));
  const next = inTurn(caches);
  expect(new Set(await times(30, () => next().cached("token", load)))).toEqual(new Set(["token 1"]));
  expect(counts.ended).toBe(1);
}

async function booksAllSeatsOrNone({ blocks: [code], instances }: Trial): Promise<void> {
  type Shop = Record<"reserve" | "book", (id: string, seats: number[]) => Promise<boolean>>;
  const postgres = await startPostgres();
  onTestFinished(() => postgres.stop());
  await postgres.query("CREATE TABLE seat AS SELECT generate_series(0, 5) AS id, NULL AS buyer, NULL::bigint AS fence");
  const pool = new pg.Pool({ connectionString: postgres.url }).on("error", () => {});
  onTestFinished(() => pool.end());
  const shops = await importInEach<Shop>(code, instances, { pool });
  const booked = await times(6, async (index) => {
    const [id, seats] = [String(index), [(index + 1) % 6, index]];
    const isReserved = await shops[index % 3]!.reserve(id, seats);
    // A reservation keeps the others out, so its booking succeeds.
    if (isReserved) expect(await shops[(index + 1) % 3]!.book(id, seats)).toBe(true);
    return isReserved;
  });
  const sold = await postgres.query("SELECT buyer FROM seat");
  const seatCounts = booked.map((_, index) => sold.filter(({ buyer }) => buyer === String(index)).length);
  expect(seatCounts).toEqual(booked.map((isBooked) => (isBooked ? 2 : 0)));
  expect(booked).toContain(true);
}

async function shipsOnce({ blocks, instances }: Trial): Promise<void> {
  type Handler = { queue: Queue; placeOrder(order: string): Promise<void> };
  const [handlerCode = "", workerCode = ""] = (await withOwnRedis(blocks.join("\0"))).split("\0");
  const handlers = await importInEach<Handler>(handlerCode, instances);
  onTestFinished(async () => void (await Promise.all(handlers.map(({ queue }) => queue.close()))));
  await handlers[1]!.placeOrder("A");
  expect(await instances[0]!.tryAcquire("order:A")).toBeUndefined();

  const { work, counts } = watchedWork();
  const sharingTheirTable = edited(workerCode, /^const shipped = .*\n/m, "");
  const workers = await importInEach<{ worker: Worker }>(sharingTheirTable, instances, { work, shipped: new Set() });
  onTestFinished(async () => void (await Promise.all(workers.map(({ worker }) => worker.close()))));
  await Promise.all(handlers.map((handler) => handler.placeOrder("A")));
  await expect.poll(() => handlers[0]!.queue.getCompletedCount()).toBe(4);
  expect(counts.ended).toBe(1);
  await expect.poll(async () => (await instances[0]!.inspect("order:A")).holders).toEqual([]);
}

/**
 * The last change of each burst comes just after a run has read its data. If that trigger is skipped because of a try
 * that is itself being refused, no run sees the change.
 */
async function seesLastChange({ blocks: [code], instances }: Trial): Promise<void> {
  const { work: rebuild, counts } = watchedWork();
  const calls: Promise<void>[] = [];
  let [changes, seen, isBursting] = [0, 0, false];
  function change(): void {
    changes += 1;
    calls.push(next().trigger());
  }
  async function work(): Promise<void> {
    seen = changes;
    if (isBursting) change();
    isBursting = false;
    await rebuild();
  }
  const next = inTurn(await importInEach<{ trigger(): Promise<void> }>(code, instances, { work }));
  for (let burst = 0; burst < 10; burst++) {
    isBursting = true;
    for (let count = 0; isBursting && count < 1_000; count++) {
      change();
      await sleep(4);
    }
    while (calls.length > 0) await calls.pop();
    expect(seen).toBe(changes);
  }
  expect(counts.peak).toBe(1);
}

export const recipes: readonly Recipe[] = [
  { page: "database-migrations.md", heading: "# Run database migrations once", check: migratesOnce },
  { page: "job-queue.md", heading: "# Hand a lock to a queue worker", needs: "redis", check: shipsOnce },
  { page: "payment.md", heading: "# Charge a customer only once", check: chargesOnce },
  { page: "rate-limit.md", heading: "# Limit concurrency and rate", check: limitsConcurrency },
  { page: "rate-limit.md", heading: "Requests per second", check: limitsRate },
  { page: "refresh.md", heading: "# Refresh a token", needs: "redis", check: refreshesOnce },
  { page: "reservation.md", heading: "# Reservation", needs: "postgres", check: booksAllSeatsOrNone },
  { page: "run-again.md", heading: "# Run once more", check: seesLastChange },
  { page: "streaming.md", heading: "# Stream a reply under a lock", check: interruptsReply },
  { page: "streaming.md", heading: "With the AI SDK", check: savesInterruptedReply },
  { page: "streaming.md", heading: "Express", check: streamsInTurnWithExpress },
  { page: "streaming.md", heading: "Hono's `streamSSE`", check: streamsInTurnWithHono },
  { page: "web-servers.md", heading: "# Lock in Express", check: sellsInTurn },
  { page: "webhook.md", heading: "# Handle a webhook once", check: handlesWebhookOnce },
];
