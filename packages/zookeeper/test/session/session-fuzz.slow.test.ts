import { monotonicNow } from "@dlock/core/adapter";
import {
  fuzzRounds,
  fuzzSeed,
  isSelected,
  type Mangle,
  CorruptingLink,
  startZooKeeper,
  type StartedZooKeeper,
} from "@dlock/testbed";
import { Random } from "@dlock/testbed/random";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Session } from "../../src/client/session.js";
import { bytes, name } from "./open-session.js";

/** In milliseconds. A corrupt reply can leave a session waiting until it times out, so this keeps the rounds short. */
const shortSessionTimeout = 800;
/** In milliseconds. A session that has to survive must not expire merely because the machine stalls. */
const longSessionTimeout = 20_000;
/**
 * The bytes of the connect response, the auth reply and the first reply. If they are intact, the server knows the
 * session.
 */
const opening = 41 + 20 + 88;

/** Runs every session operation once, and requires only that each settles. Both timeouts are in milliseconds. */
async function useSession(
  port: number,
  openTimeout = 600,
  timeout = shortSessionTimeout,
): Promise<"usable" | "lost" | "not opened"> {
  const servers = [{ host: "127.0.0.1", port }];
  const auth = [{ scheme: "digest", auth: "me:secret" }];
  let session: Session;
  try {
    session = await Session.open({ servers, timeoutMs: timeout, auth }, monotonicNow() + openTimeout);
  } catch {
    return "not opened";
  }
  try {
    const path = name();
    const noop = (): void => {};
    await Promise.allSettled([
      session.create(path, bytes("data"), { kind: "container" }),
      session.create(`${path}/n-`, bytes(""), { kind: "ephemeral-sequential" }),
      session.getChildren(path, noop),
      session.getData(path, noop),
      session.setData(path, bytes("more"), 0),
      session.checkNode(path),
      session.checkNode(`${path}/none`),
      session.exists(path),
      session.exists(`${path}/none`),
      session.sync(path),
      session.delete(path, 3),
      session.delete(`${path}/n-0000000000`, -1),
      session.delete(path, -1),
    ]);
    // The session must recover, if necessary on a new connection, or end. A session that never existed expires.
    for (const end = monotonicNow() + 6 * timeout; !session.lost.aborted;) {
      const asked = await session.exists("/").catch(() => undefined);
      if (asked !== undefined) return "usable";
      if (monotonicNow() > end) throw new Error("neither usable nor lost");
      await session.ready(monotonicNow() + 50).catch(() => {});
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    return "lost";
  } finally {
    await session.close();
  }
}

/** Runs several rounds concurrently, because most of them only wait. */
async function inParallel(rounds: readonly (() => Promise<void>)[], lanes = 24): Promise<void> {
  const left = [...rounds];
  const lane = async (): Promise<void> => {
    for (let next = left.pop(); next !== undefined; next = left.pop()) await next();
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

// Vitest fails the run on any unhandled error, so the tests need not check for those.
describe.runIf(isSelected("zookeeper"))("whatever a server sends, nothing is thrown and every call settles", () => {
  let zookeeper: StartedZooKeeper;
  let length = 0;
  beforeAll(async () => {
    zookeeper = await startZooKeeper();
    const intactLink = await CorruptingLink.start(zookeeper.port, (chunk) => ({ chunk }));
    expect(await useSession(intactLink.port, 20_000, longSessionTimeout)).toBe("usable");
    length = intactLink.answered;
    await intactLink.close();
    expect(length).toBeGreaterThan(400);
  });
  afterAll(() => zookeeper?.stop());

  /** Picks every ninth byte, depending on the seed. `pnpm --filter scripts fuzz` runs a round for every byte. */
  const places = () =>
    Array.from({ length }, (_, place) => place).filter((place) => fuzzRounds >= length || place % 9 === fuzzSeed % 9);

  /** `from` is the offset of the first corrupt byte. */
  async function round(mangle: Mangle, from = 0, sessionTimeout?: number): Promise<string> {
    const way = await CorruptingLink.start(zookeeper.port, mangle);
    try {
      return await useSession(way.port, from > opening ? 20_000 : undefined, sessionTimeout);
    } finally {
      await way.close();
    }
  }

  test("every call settles when the server disconnects after any byte", async () => {
    const seen = new Set<string>();
    const cutAt = (cut: number) => async () => {
      const outcome = await round(
        (chunk, offset) =>
          offset + chunk.length <= cut
            ? { chunk }
            : { chunk: chunk.subarray(0, Math.max(0, cut - offset)), last: true },
        cut,
        cut > opening ? longSessionTimeout : undefined,
      );
      seen.add(outcome);
      if (cut > opening) expect(outcome).toBe("usable");
    };
    await inParallel(places().map(cutAt));
    expect(seen).toContain("usable");
  });

  for (const [what, corrupt] of [
    ["turned around", (byte: number) => byte ^ 0xff],
    ["with its highest bit turned around", (byte: number) => byte ^ 0x80],
    ["one larger", (byte: number) => (byte + 1) & 0xff],
  ] as const) {
    test(`every call settles when one byte is ${what}`, async () => {
      const seen = new Set<string>();
      const rounds = places().map((at) => async () => {
        const outcome = await round((chunk, offset) => {
          const copy = Buffer.from(chunk);
          const byte = copy[at - offset];
          if (byte !== undefined) copy[at - offset] = corrupt(byte);
          return { chunk: copy };
        }, at);
        seen.add(outcome);
      });
      await inParallel(rounds);
      expect(seen).toContain("usable");
    });
  }

  test(`every call settles when the server sends random bytes (seed ${fuzzSeed})`, async () => {
    const rounds = Array.from({ length: 100 }, (_, n) => async () => {
      const random = new Random(fuzzSeed + n);
      await round((chunk, offset) => {
        // Keep the connect response intact in two of three rounds, so that later replies are corrupted too.
        if (offset === 0 && n % 3 > 0) return { chunk };
        const noise = random.bytes(4 + random.below(200));
        if (n % 2 === 1) noise.writeInt32BE(noise.length - 4, 0);
        return { chunk: noise };
      });
    });
    await inParallel(rounds);
  });
});
