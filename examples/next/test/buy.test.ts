import type { Locks } from "@dlock/core";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { POST } from "../app/buy/route.js";
import { getLocks } from "../locks.js";

// Next.js itself is not installed here: `pnpm --filter scripts test:apps turbopack` builds and starts the example with it.
beforeAll(() => void vi.stubEnv("DLOCK_URL", "memory:"));
afterAll(async () => {
  vi.unstubAllEnvs();
  await ((await getLocks()) as Locks).close();
});

const buy = (signal?: AbortSignal): Promise<Response> =>
  POST(new Request("http://localhost/buy", { method: "POST", signal: signal ?? null }));

test("a request stops waiting when its client disconnects", async () => {
  const stock = await ((await getLocks()) as Locks).acquire("stock:42");
  const gone = new AbortController();
  const answer = buy(gone.signal);
  gone.abort();
  expect((await answer).status).toBe(503);
  await stock.release();
});

test("the route sells each unit once", async () => {
  const answers = await Promise.all(Array.from({ length: 12 }, () => buy()));
  const texts = await Promise.all(answers.map((answer) => answer.text()));
  const sold = Array.from({ length: 10 }, (_, left) => `bought, ${left} left\n`);
  expect(texts.toSorted()).toEqual([...sold, "sold out\n", "sold out\n"]);
});
