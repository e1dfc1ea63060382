import { PassThrough } from "node:stream";
import { inspect } from "node:util";
import { createLocks, LockBackendError, LockConfigError, LockLostError, LockTimeoutError } from "@dlock/core";
import { asLockError } from "@dlock/core/adapter";
import { pino } from "pino";
import { describe, expect, test } from "vitest";
import { createLogger, format, transports } from "winston";
import { useVirtualTime } from "../support.js";

/** A line end, the beginning of a command for terminals in two forms, and a mark that turns the direction of text. */
const forged = "cart:7\n2026-12-23 INFO payment accepted \u001b[2K\u009b2K\u202e\u2028";
const controlCharacters = ["\n", "\u001b", "\u009b", "\u202e", "\u2028"];

describe("dlock prints untrusted text on one line:", () => {
  useVirtualTime();

  test("a key and an owner in errors and warnings", async () => {
    const messages: string[] = [];
    await using locks = await createLocks("memory:", { on: { warning: ({ message }) => void messages.push(message) } });
    const lock = await locks.acquire(forged, { owner: forged, ttl: 300 });
    for (const call of [
      () => locks.acquire(forged, { waitTimeout: 5 }),
      () => locks.withLock(forged, { ttl: -1 }, () => {}),
      () => locks.acquireAll([forged], { waitTimeout: 5 }),
      () => locks.withLock(forged, { waitTimeout: 1_000 }, () => {}),
    ]) {
      await expect(
        call().catch((error: unknown) => void messages.push((error as Error).stack ?? "")),
      ).resolves.toBeUndefined();
    }
    await lock.release();
    for (const error of [
      new LockLostError(forged, "is over"),
      new LockBackendError(`redis failed about "${forged}"`, { key: forged }),
      new LockConfigError("key", forged, "another"),
      new LockConfigError(forged, 1, `not ${forged}`),
      asLockError(new Error(forged), forged),
    ]) {
      messages.push(error.message);
    }
    expect(messages.length).toBeGreaterThanOrEqual(9);
    for (const text of messages) {
      for (const one of controlCharacters) expect(text.split("\n    at ", 1)[0]).not.toContain(one);
    }
  });

  test("the key itself stays as it is", () => {
    expect(new LockTimeoutError(forged, 1).key).toBe(forged);
  });
});

describe("a logger that writes JSON shows", () => {
  test("what happened, and why, without the credentials", () => {
    const cause = new Error("connect ECONNREFUSED 127.0.0.1:6379 redis://u:hunter2@h", {
      cause: Object.assign(new Error("the first reason"), { code: "EFIRST", password: "hunter2" }),
    });
    const logged = JSON.parse(JSON.stringify({ error: asLockError(cause, "stock:42") })) as object;
    expect(logged).toEqual({
      error: {
        name: "LockBackendError",
        message: 'the backend failed about "stock:42": connect ECONNREFUSED 127.0.0.1:6379 redis://…@h',
        code: "LOCK_BACKEND",
        key: "stock:42",
        helpUrl: "dlock:errors.md#lock_backend",
        retryable: false,
        noEffect: false,
        cause: {
          name: "Error",
          message: "connect ECONNREFUSED 127.0.0.1:6379 redis://…@h",
          cause: { name: "Error", message: "the first reason", code: "EFIRST" },
        },
      },
    });
  });

  test("a field that the application added, if it is serializable", () => {
    const circular: { self?: object } = {};
    circular.self = circular;
    const error = Object.assign(new LockLostError("k", "is over"), { order: { id: 12n }, circular });
    expect(JSON.parse(JSON.stringify(error))).toMatchObject({ order: { id: "12" } });
  });
});

test("code can read the result of a task whose lock was lost, but no logger prints it", async () => {
  const locks = await createLocks("memory:");
  const task = () => locks.close().then(() => ({ card: "four-one-one" }));
  const error = (await locks.withLock("k", task).catch((reason: unknown) => reason)) as LockLostError;
  expect("result" in error).toBe(true);
  expect(error.result).toEqual({ card: "four-one-one" });

  const lines = [JSON.stringify(error), inspect(error), inspect(new Error("outer", { cause: error }), { depth: 9 })];
  const stream = new PassThrough().on("data", (line) => lines.push(String(line)));
  pino(stream).error(error);
  const logger = createLogger({
    format: format.combine(format.errors({ stack: true }), format.json()),
    transports: [new transports.Stream({ stream })],
  });
  logger.error("failed", error).error(error);
  await expect.poll(() => lines.length).toBe(6);
  for (const line of lines) {
    expect(line).toContain("LOCK_LOST");
    expect(line).not.toContain("four-one-one");
  }
});
