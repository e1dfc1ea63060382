import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { aborted } from "node:util";
import { createLocks, type Locks } from "@dlock/core";
import { leadEach } from "@dlock/core/recipes";
import { isSelected, startPostgres } from "@dlock/testbed";
import express from "express";
import pg from "pg";
import { expect, onTestFinished, test } from "vitest";
import { blocksOf, edited, importCode } from "./import-block.js";

const patience = { timeout: 30_000 };
/** The short `retry` makes the tests quick, and the long `ttl` lets no lease expire on a busy machine. */
const timing = { ttl: 120_000, renewDeadline: 100_000, retry: 50 };

function blockOf(heading: string): string {
  return blocksOf("lead-each.md", heading)[0] ?? expect.unreachable(heading);
}

/** Resolves with the locks of a process that leads the key "ada". */
async function leadAda(owner: string): Promise<Locks> {
  const locks = await createLocks("memory:");
  onTestFinished(() => locks.close());
  await new Promise<void>((resolve) => {
    void leadEach(locks, "sync", { keys: ["ada"], owner, ...timing }, (term) => {
      resolve();
      return aborted(term.signal, term);
    });
  });
  return locks;
}

test.runIf(isSelected("postgres"))(
  "the guide's worker continues from its checkpoint, and cannot overwrite a later one",
  async () => {
    const postgres = await startPostgres();
    onTestFinished(() => postgres.stop());
    const pool = new pg.Pool({ connectionString: postgres.url });
    await pool.query("CREATE TABLE mailbox (id text PRIMARY KEY, checkpoint text, fence bigint)");
    await pool.query("INSERT INTO mailbox VALUES ('ada', 'first')");
    const errors: unknown[] = [];
    const locks = await createLocks("memory:", { on: { warning: ({ error }) => errors.push(error) } });
    const steps: { from: string; finish: (checkpoint: string) => void }[] = [];
    const syncNextMail = (_id: string, from: string, signal: AbortSignal) =>
      new Promise((finish, reject) => {
        steps.push({ from, finish });
        signal.addEventListener("abort", () => reject(signal.reason as Error));
      });
    const code = edited(
      edited(blockOf("A worker with"), "await leadEach", "export const call = leadEach"),
      "signal }",
      "...timing }",
    );
    const { call } = await importCode<{ call: Promise<void> }>(code, { locks, pool, timing, syncNextMail });
    onTestFinished(async () => {
      await Promise.all([locks.close(), call]);
      await pool.end();
    });
    const startsOfSteps = () => steps.map(({ from }) => from);

    await expect.poll(startsOfSteps, patience).toEqual(["first"]);
    steps[0]!.finish("second");
    await expect.poll(startsOfSteps, patience).toEqual(["first", "second"]);
    // This is what a later worker would have written while this one was paused.
    await pool.query("UPDATE mailbox SET checkpoint = 'later', fence = fence + 1 WHERE checkpoint = 'second'");
    steps[1]!.finish("stale");
    await expect.poll(startsOfSteps, patience).toEqual(["first", "second", "later"]);
    expect(errors).toMatchObject([{ name: "StaleTokenError" }]);
  },
);

test("the guide lists the fleet and the leader of each key", async () => {
  const lines: string[] = [];
  const console = { log: (...words: string[]) => lines.push(words.join(" ")) };
  await importCode(blockOf("Who leads what?"), { locks: await leadAda("web-1:4711"), console });
  expect(lines.toSorted()).toEqual([expect.stringMatching(/^sync: web-1:4711 \w+$/), "sync:ada web-1:4711"]);
});

test("the guide's handler sends a request to the worker of its key, or asks for a retry", async () => {
  const app = express();
  await importCode(blockOf("Finding the worker"), { locks: await leadAda("http://127.0.0.1:3000"), app });
  const server = app.listen(0, "127.0.0.1");
  onTestFinished(() => server[Symbol.asyncDispose]());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const refresh = (id: string) =>
    fetch(`http://127.0.0.1:${port}/mailboxes/${id}/refresh`, { method: "POST", redirect: "manual" });
  expect((await refresh("ada")).headers.get("Location")).toBe("http://127.0.0.1:3000/workers/ada/refresh");
  expect((await refresh("nobody")).status).toBe(503);
});
