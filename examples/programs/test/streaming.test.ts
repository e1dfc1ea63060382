import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createLocks } from "@dlock/core";
import { isSelected, startRedis } from "@dlock/testbed";
import { serve } from "@hono/node-server";
import type { LanguageModel } from "ai";
import { describe, expect, onTestFinished, test } from "vitest";
import { importBlock } from "./import-block.js";

const page = readFileSync(new URL("../../../docs/recipes/streaming.md", import.meta.url), "utf8");
const [, code = ""] = /^```ts\n(.*?)^```/ms.exec(page) ?? [];

type Recipe = { reply: (request: Request, chatId: string, model: LanguageModel) => Promise<Response> };

/** A model that says one word, and then waits until the test finishes its turn or its request is aborted. */
function createModel() {
  const turns: { signal: AbortSignal; finish(): void }[] = [];
  const model: LanguageModel = {
    specificationVersion: "v2",
    provider: "test",
    modelId: "test",
    supportedUrls: {},
    doGenerate: () => expect.unreachable(),
    async doStream({ abortSignal }) {
      const signal = abortSignal!;
      const stream = new ReadableStream({
        start(controller) {
          controller.enqueue({ type: "text-start", id: "1" });
          controller.enqueue({ type: "text-delta", id: "1", delta: "Hello" });
          signal.addEventListener("abort", () => controller.error(signal.reason));
          turns.push({ signal, finish: () => controller.close() });
        },
      });
      return { stream };
    },
  };
  return { model, turns };
}

async function startChat(prepare = (request: Request) => request) {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const locks = await createLocks(redis.url);
  onTestFinished(() => locks.close());
  const { reply } = await importBlock<Recipe>(code, redis.url, { locks });
  const { model, turns } = createModel();
  const server = serve({
    fetch: (request) => reply(prepare(request), "7", model),
    hostname: "127.0.0.1",
    port: 0,
    overrideGlobalObjects: false,
  }) as Server;
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  async function send() {
    const count = turns.length;
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const response = await fetch(url, { method: "POST", body: "Hi" });
    await expect.poll(() => turns.length).toBe(count + 1);
    return { response, turn: turns[count]! };
  }
  return { send, isHeld: async () => (await locks.inspect("chat:7")).holders.length > 0 };
}

describe.runIf(isSelected("redis"))("the streaming recipe of the manual, with the AI SDK,", () => {
  test("holds the lock until the reply has ended", async () => {
    const { send, isHeld } = await startChat();
    const { response, turn } = await send();
    expect([response.headers.get("content-type"), await isHeld()]).toEqual(["text/event-stream", true]);
    turn.finish();
    expect(await response.text()).toContain("Hello");
    await expect.poll(isHeld).toBe(false);
  });

  test.each([
    ["aborts the request", undefined],
    ["only cancels the body", ({ url }: Request) => new Request(url, { method: "POST", body: "Hi" })],
  ])("stops the model and releases when the client disconnects, and the server %s", async (_, prepare) => {
    const { send, isHeld } = await startChat(prepare);
    const { response, turn } = await send();
    await response.body?.cancel();
    await expect.poll(isHeld).toBe(false);
    expect(turn.signal.aborted).toBe(true);
  });

  test("interrupts a reply for the next message", async () => {
    const { send } = await startChat();
    const [first, second] = [await send(), await send()];
    expect([first.turn.signal.aborted, second.turn.signal.aborted]).toEqual([true, false]);
    expect(await first.response.text()).toContain('"abort"');
    second.turn.finish();
    expect(await second.response.text()).toContain("Hello");
  });
});
