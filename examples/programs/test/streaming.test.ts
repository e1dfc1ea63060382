import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createLocks } from "@dlock/core";
import { isSelected, startRedis } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { serve } from "@hono/node-server";
import type { LanguageModel, UIMessage } from "ai";
import { describe, expect, onTestFinished, test } from "vitest";
import { blocksOf, importBlock } from "./import-block.js";
import { createModel } from "./language-model.js";

const [code = ""] = blocksOf("recipes/streaming.md", "With the AI SDK");

type Save = (message: UIMessage) => Promise<void>;
type Recipe = { reply: (request: Request, chatId: string, model: LanguageModel, save: Save) => Promise<Response> };

async function startChat(recipe = code) {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const locks = await createLocks(redis.url);
  onTestFinished(() => locks.close());
  const { reply } = await importBlock<Recipe>(recipe, redis.url, { locks });
  const { model, turns } = createModel();
  const isHeld = async () => (await locks.inspect("chat:7")).holders.length > 0;
  const steps: string[] = [];
  locks.on("released", () => steps.push("released"));
  const save: Save = async ({ parts }) => {
    // A release that did not wait for the save would overtake it.
    await sleep(50);
    steps.push(`saved ${parts.map((part) => (part.type === "text" ? part.text : "")).join("")}`);
  };
  const server = serve({
    fetch: (request) => reply(request, "7", model, save),
    hostname: "127.0.0.1",
    port: 0,
    overrideGlobalObjects: false,
  }) as Server;
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  async function send() {
    const count = turns.length;
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const closed = once(server, "request").then(([, outgoing]) => once(outgoing, "close"));
    const response = await fetch(url, { method: "POST", body: "Hi" });
    await expect.poll(() => turns.length).toBe(count + 1);
    async function leave() {
      let text = "";
      for await (const chunk of response.body!) {
        text += Buffer.from(chunk).toString();
        if (text.includes("Hello")) break;
      }
      await closed;
    }
    return { response, leave, turn: turns[count]! };
  }
  return { send, isHeld, steps, locks };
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

  test("stops the model and saves the partial reply under the lock when the client leaves", async () => {
    const { send, steps } = await startChat();
    const { leave, turn } = await send();
    await leave();
    await expect.poll(() => steps.length).toBe(2);
    expect([turn.signal.aborted, ...steps]).toEqual([true, "saved Hello", "released"]);
  });

  test("finishes and saves the reply under the lock after a reload, without the request's signal", async () => {
    const { send, isHeld, steps } = await startChat(code.replace("request.signal, ", ""));
    const { leave, turn } = await send();
    await leave();
    expect([await isHeld(), turn.signal.aborted]).toEqual([true, false]);
    turn.finish();
    await expect.poll(() => steps.length).toBe(2);
    expect(steps).toEqual(["saved Hello world", "released"]);
  });

  test("stops the model and saves nothing after a loss", async () => {
    const { send, steps, locks } = await startChat();
    const { response, turn } = await send();
    await Promise.allSettled([response.text(), locks.close()]);
    await sleep(100);
    expect([turn.signal.aborted, steps.filter((step) => step !== "released")]).toEqual([true, []]);
  });

  test("interrupts a reply for the next message", async () => {
    const { send, steps } = await startChat();
    const [first, second] = [await send(), await send()];
    expect([first.turn.signal.aborted, second.turn.signal.aborted]).toEqual([true, false]);
    expect(await first.response.text()).toContain('"abort"');
    expect(steps).toEqual(["saved Hello", "released"]);
    second.turn.finish();
    expect(await second.response.text()).toContain("Hello");
  });
});
