import { createLocks } from "@dlock/core";
import { isSelected, startRedis } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { blocksOf, edited, expectNoWarnings, importCode } from "./import-block.js";

interface Message {
  readonly text: string;
  readonly steps?: number;
}

interface Chat {
  reply(message: Message): Promise<AsyncIterableIterator<string>>;
  respond(message: Message): Promise<Response>;
}

const [program = ""] = blocksOf("recipes/streaming.md", "# Stream a reply under a lock", "js run");
const handlers = edited(edited(program, /^const locks = .*/m, ""), /^const first = .*/ms, "export { reply, respond };");

async function startInstances() {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const log: string[] = [];
  async function start() {
    const locks = await createLocks(redis.url);
    onTestFinished(() => locks.close());
    expectNoWarnings(locks);
    const chat = await importCode<Chat>(handlers, { locks, console: { log: (line: string) => log.push(line) } });
    return { locks, chat };
  }
  return { a: await start(), b: await start(), log };
}

describe.runIf(isSelected("redis"))("the chat of the manual", () => {
  test("answers messages in the order of their arrival, although one instance has several", async () => {
    const { a, b, log } = await startInstances();
    const responses = [Promise.resolve(await b.chat.respond({ text: "1", steps: 600 }))];
    for (const [index, { chat }] of [a, a, b].entries()) {
      responses.push(chat.respond({ text: String(index + 2) }));
      await expect.poll(async () => (await a.locks.inspect("chat:7")).waiters).toHaveLength(index + 1);
    }
    const texts = await Promise.all(responses.map(async (response) => (await response).text()));
    expect(log).toEqual([1, 2, 3, 4].map((number) => `cleaned up after ${number}`));
    expect([texts[0], texts[3]]).toEqual(["thinking about 1: interrupted", "thinking about 4: done"]);
  });

  test("cleans up and frees the permit if the client leaves before the first chunk", async () => {
    const { a, log } = await startInstances();
    a.locks.on("released", ({ key }) => log.push(`released ${key}`));
    const chunks = await a.chat.reply({ text: "1" });
    await chunks.return?.();
    expect(log).toEqual(["cleaned up after 1", "released tenant:acme", "released chat:7"]);
  });
});
