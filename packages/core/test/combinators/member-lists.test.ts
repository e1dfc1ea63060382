import { createLocks, type ProviderNotice } from "@dlock/core";
import type { MemberList, MemberReport } from "@dlock/core/adapter";
import { quorum } from "@dlock/core/combinators";
import { memoryStore } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { useVirtualTime } from "../virtual-time.js";
import { member } from "./member.js";

useVirtualTime();

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const minute = 60_000;

class Server {
  readonly store = memoryStore();
  isDown = false;
  exchanges = 0;
  #id = crypto.randomUUID();
  readonly #lists = new Map<string, MemberList>();

  restartEmpty(): void {
    this.#id = crypto.randomUUID();
    this.#lists.clear();
  }

  async exchangeLists(list: MemberList | undefined): Promise<MemberReport> {
    this.exchanges += 1;
    await sleep(1);
    if (this.isDown) throw new Error("down");
    const newest = this.#lists.get(String(list?.ids))?.readAt ?? 0;
    if (list !== undefined && list.readAt > newest) this.#lists.set(String(list.ids), list);
    return { id: this.#id, time: performance.now(), lists: [...this.#lists.values()] };
  }
}

/** Starts processes on six servers, which the letters A to F stand for. */
function fleet() {
  const servers = new Map("ABCDEF".split("").map((letter) => [letter, new Server()]));
  const server = (letter: string) => servers.get(letter)!;
  const warnings: ProviderNotice[] = [];
  async function start(letters: string, unreachable = "") {
    let isStopped = false;
    const members = letters.split("").map((letter) => {
      const exchangeLists = async (list: MemberList | undefined) =>
        isStopped || unreachable.includes(letter) ? undefined : server(letter).exchangeLists(list);
      return Object.assign(member(letter, { store: server(letter).store }), {
        memberStore: { location: letter, exchangeLists },
      });
    });
    const emit = (notice: ProviderNotice) => notice.code === "QUORUM_MISMATCH" && warnings.push(notice);
    const locks = await createLocks(quorum(members, { emit }), { on: { warning() {} } });
    await locks.withLock("key", () => {});
    const stop = async () => {
      isStopped = true;
      await locks.close();
    };
    const cutOff = (letter: string) => {
      unreachable += letter;
      members[letters.indexOf(letter)]!.state = "down";
    };
    return { locks, cutOff, [Symbol.asyncDispose]: stop };
  }
  return { server, warnings, start };
}

test.for([
  ["ABC", "CBA", 0],
  ["ABC", "ABCD", 0],
  ["ABCD", "ABCDE", 0],
  ["ABCD", "ABCE", 0],
  ["ABC", "ABD", 2],
  ["ABC", "ADE", 2],
  ["ABC", "ABCDE", 2],
  ["ABCDE", "ABCDF", 2],
] as const)("idle processes with %s and %s give %i warnings within a minute", async ([first, second, count]) => {
  const { start, warnings } = fleet();
  await using _first = await start(first);
  await sleep(10 * minute);
  await using _second = await start(second);
  await sleep(minute);
  expect(warnings).toHaveLength(count);
  await sleep(9 * minute);
  expect(warnings).toHaveLength(count);
  await sleep(2 * minute);
  expect(warnings).toHaveLength(2 * count);
});

test("processes that know of their mismatch do not both get a lock, however long each misses a member", async () => {
  const { start } = fleet();
  await using first = await start("ABC");
  await using second = await start("ABD");
  await sleep(5 * minute);
  expect(await first.locks.tryWithLock("key", () => {})).toBeDefined();
  first.cutOff("B");
  second.cutOff("A");
  for (const waitMs of [0, 10 * minute]) {
    await sleep(waitMs);
    await expect(first.locks.tryAcquire("key")).rejects.toThrow("3 are needed");
    await expect(second.locks.tryAcquire("key")).rejects.toThrow("3 are needed");
  }
});

test("a call that was waiting before the mismatch was known needs all members too", async () => {
  const { start } = fleet();
  await using first = await start("ABC");
  await using holder = await start("ABC");
  const held = await holder.locks.acquire("busy");
  const waiting = first.locks.acquire("busy", { waitTimeout: 5 * minute });
  const outcome = waiting.then(
    () => "granted",
    () => "failed",
  );
  await using _second = await start("ABD");
  await sleep(2 * minute);
  first.cutOff("B");
  await held.release();
  expect(await outcome).toBe("failed");
});

test("a majority is enough again two minutes after the rival has stopped", async () => {
  const { start } = fleet();
  await using first = await start("ABC");
  {
    await using _second = await start("ABD");
    await sleep(5 * minute);
  }
  await sleep(2 * minute);
  first.cutOff("B");
  expect(await first.locks.tryAcquire("key")).toBeDefined();
});

test("members that one process cannot reach cause no warning", async () => {
  const { start, warnings } = fleet();
  await using _first = await start("ABC", "A");
  await using _second = await start("ABC", "C");
  await sleep(5 * minute);
  expect(warnings).toEqual([]);
});

test("the list of a process that has stopped causes no warning", async () => {
  const { start, warnings } = fleet();
  {
    await using _old = await start("ABC");
    await sleep(minute);
  }
  await using _new = await start("ABD");
  await sleep(5 * minute);
  expect(warnings).toEqual([]);
});

test("members that fail or restart empty at any moment cause no warning", async () => {
  const { server, start, warnings } = fleet();
  await using _first = await start("ABC");
  await sleep(7_000);
  await using _second = await start("ABC");
  for (let step = 0; step < 300; step++) {
    const member = server("ABC".charAt(Math.random() * 3));
    member.isDown = Math.random() < 0.2;
    member.restartEmpty();
    await sleep(Math.random() * minute);
  }
  expect(warnings).toEqual([]);
});

test("a member that restarts during an exchange causes no warning", async () => {
  const { server, start, warnings } = fleet();
  await using _first = await start("ABC");
  await sleep(minute);
  // A replies after B has replied and restarted, and after a new process has stored B's new id.
  const [a, b] = [server("A"), server("B")];
  const exchangeLists = a.exchangeLists.bind(a);
  a.exchangeLists = async (list) => {
    a.exchangeLists = exchangeLists;
    await sleep(10);
    b.restartEmpty();
    await using _second = await start("ABC");
    await sleep(1_500);
    return await exchangeLists(list);
  };
  await sleep(minute);
  expect(warnings).toEqual([]);
});

test("a busy process checks once a second, however many locks it takes", async () => {
  const { server, start } = fleet();
  await using busy = await start("ABC");
  await sleep(minute);
  const before = server("A").exchanges;
  for (let count = 0; count < 2_000; count++) await busy.locks.withLock("key", () => sleep(5));
  expect(server("A").exchanges - before).toBeGreaterThanOrEqual(9);
  expect(server("A").exchanges - before).toBeLessThanOrEqual(11);
});

test("the checks end when no member replies, and resume with the next lock", async () => {
  const { server, start } = fleet();
  await using idle = await start("ABC");
  for (const letter of "ABC") server(letter).isDown = true;
  await sleep(minute);
  const before = server("A").exchanges;
  await sleep(minute);
  expect(server("A").exchanges).toBe(before);
  await idle.locks.withLock("key", () => sleep(minute));
  expect(server("A").exchanges).toBeGreaterThan(before);
});
