import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Stopwatch } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";

export type Entry = string | { readonly url: string; readonly [option: string]: unknown };

/**
 * The expected error. `config` is a LockConfigError, `final` a non-retryable LockBackendError, and `passing` a
 * retryable one.
 */
export type Kind = "config" | "final" | "passing";

/** A misconfiguration. The expected messages are in the snapshots. */
export type Mistake = readonly [what: string, entry: Entry, kind: Kind];

const kinds = {
  config: { code: "LOCK_CONFIG", retryable: false },
  final: { code: "LOCK_BACKEND", retryable: false },
  passing: { code: "LOCK_BACKEND", retryable: true },
} as const;
/** The time limit for each error in milliseconds, excluding stalls of the machine. */
const soon = 1_000;
/** This exceeds the time limit, so the test fails if dlock retries instead of reporting the error. */
const backendTimeout = 2 * soon;

/** Defines one test per mistake. `tryAcquire`, `connect` and `acquire` must all report the same error promptly. */
export function testMistakes(mistakes: readonly Mistake[]): void {
  test.for(mistakes)("%s", async ([, entry, kind]) => {
    const once = await outcomeOf(entry, (locks) => locks.tryAcquire("TASKS"));
    expect(once).toEqual({ ...kinds[kind], message: expect.any(String), isSoon: true });
    expect(once.message).toMatchSnapshot();
    const connected = await outcomeOf(entry, () => Promise.resolve("connected"), { connect: true });
    // Missing permissions on keys and tables only show when those are used.
    if (connected.message !== "connected") expect(connected).toMatchObject({ ...kinds[kind], isSoon: true });
    const waited = await outcomeOf(entry, (locks) =>
      locks.acquire("TASKS", { waitTimeout: kind === "passing" ? 200 : 30_000 }),
    );
    expect(waited).toMatchObject({ ...kinds[kind], isSoon: true });
    expect(waited.message).toContain(kind === "passing" ? reasonIn(once.message) : once.message);
  });
}

type Locks = Awaited<ReturnType<typeof createLocks>>;

async function outcomeOf(
  entry: Entry,
  send: (locks: Locks) => Promise<unknown>,
  options: { readonly connect?: true } = {},
) {
  const watch = new Stopwatch();
  const asking = async (): Promise<unknown> => {
    const locks = await createLocks(typeof entry === "string" ? { url: entry } : entry, { backendTimeout, ...options });
    onTestFinished(() => locks.close());
    return send(locks);
  };
  const outcome = await asking().catch((error: unknown) => error);
  const isSoon = (await watch.elapsed()) < soon;
  const { code, retryable = false, message = String(outcome) } = outcome as Partial<Record<string, unknown>>;
  return { code, retryable, message: plain(String(message)), isSoon };
}

/** The snapshots quote Redis 7.0, and later versions word their refusals differently. */
function inWordsOfRedis7(message: string): string {
  return message
    .replace(/NOPERM User \S+ has/, "NOPERM this user has")
    .replace(
      "No permissions to access a key",
      "this user has no permissions to access one of the keys used as arguments",
    )
    .replace(/ACL failure in script: [^;]*/, "The user executing the script can't run this command or subcommand");
}

/** Masks the parts that vary: ports, folders, ids, OpenSSL's wording of a failed handshake, and Node's advice on it. */
function plain(message: string): string {
  return inWordsOfRedis7(message)
    .replaceAll(/127\.0\.0\.1:\d+/g, "host:port")
    .replaceAll(/\/\S*dlock-\w{6}/g, "/folder")
    .replaceAll(/[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g, "id")
    .replaceAll(/; if the root CA is installed locally[^)]*/g, "")
    .replaceAll(/(handshake with Redis failed because of [^(.]*\()[^)]*/g, "$1…");
}

/** Returns the underlying cause at the end of a message. */
function reasonIn(message: string): string {
  return message.replace(/^.*: /, "");
}

/** Starts a web server, to simulate a wrong port, and resolves with its address. */
export async function webServer(): Promise<string> {
  const server = createServer((_, response) => response.end("hello"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  server.unref();
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
