import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Stopwatch } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";

export type Entry = string | { readonly url: string; readonly [option: string]: unknown };

/** How a mistake is told. `config`: LockConfigError. `final`: a LockBackendError that no waiting mends. `passing`: one that others may mend. */
export type Kind = "config" | "final" | "passing";

/** What is wrong, and where to connect to. What is said stands in the snapshots beside the tests. */
export type Mistake = readonly [what: string, entry: Entry, kind: Kind];

const kinds = {
  config: { code: "LOCK_CONFIG", retryable: false },
  final: { code: "LOCK_BACKEND", retryable: false },
  passing: { code: "LOCK_BACKEND", retryable: true },
} as const;
/** ms that each answer may take, by a clock that stands still while the machine is busy. */
const soon = 1_000;
/** ms after which a backend that is away is given up: longer, so that what is ridden out is not soon. */
const backendTimeout = 2 * soon;

/** One test for each: every way to ask tells the same, at once where no waiting mends it. */
export function testMistakes(mistakes: readonly Mistake[]): void {
  test.for(mistakes)("%s", async ([, entry, kind]) => {
    const once = await told(entry, (locks) => locks.tryAcquire("TASKS"));
    expect(once).toEqual({ ...kinds[kind], message: expect.any(String), isSoon: true });
    expect(once.message).toMatchSnapshot();
    const connected = await told(entry, () => Promise.resolve("connected"), { connect: true });
    // Rights to keys and tables are seen only when they are used.
    if (connected.message !== "connected") expect(connected).toMatchObject({ ...kinds[kind], isSoon: true });
    const waited = await told(entry, (locks) =>
      locks.acquire("TASKS", { waitTimeout: kind === "passing" ? 200 : 30_000 }),
    );
    expect(waited).toMatchObject({ ...kinds[kind], isSoon: true });
    expect(waited.message).toContain(kind === "passing" ? reasonIn(once.message) : once.message);
  });
}

type Locks = Awaited<ReturnType<typeof createLocks>>;

async function told(entry: Entry, ask: (locks: Locks) => Promise<unknown>, options: { readonly connect?: true } = {}) {
  const watch = new Stopwatch();
  const asking = async (): Promise<unknown> => {
    const locks = await createLocks(typeof entry === "string" ? { url: entry } : entry, { backendTimeout, ...options });
    onTestFinished(() => locks.close());
    return ask(locks);
  };
  const outcome = await asking().catch((error: unknown) => error);
  const isSoon = (await watch.elapsed()) < soon;
  const { code, retryable = false, message = String(outcome) } = outcome as Partial<Record<string, unknown>>;
  return { code, retryable, message: plain(String(message)), isSoon };
}

/** Ports, folders and ids are others each time, and what ends a handshake is said by each version of OpenSSL in its own words. */
function plain(message: string): string {
  return message
    .replaceAll(/127\.0\.0\.1:\d+/g, "host:port")
    .replaceAll(/\/\S*dlock-\w{6}/g, "/folder")
    .replaceAll(/[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g, "id")
    .replaceAll(/(the handshake ended with: )[^)]*/g, "$1…");
}

/** What dlock itself was told. */
function reasonIn(message: string): string {
  return message.replace(/^.*: /, "");
}

/** The address of a web server, which many a port turns out to be. */
export async function webServer(): Promise<string> {
  const server = createServer((_, response) => response.end("hello"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  server.unref();
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
