import { judge } from "@dlock/conformance";
import { monotonicNow } from "@dlock/core/adapter";
import {
  fuzzRounds,
  fuzzSeed,
  isSelected,
  type Mangle,
  SpoiledLink,
  startZooKeeper,
  type StartedZooKeeper,
} from "@dlock/testbed";
import { Random } from "@dlock/testbed/random";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Session } from "../../src/client/session.js";
import { bytes, name } from "./session-side.js";

/** ms */
const sessionTimeout = 800;
/** The greeting, what came of the credentials, and the first answer: if no byte of them is wrong, the session is known to the server. */
const opening = 41 + 20 + 88;

/**
 * Everything a session can do, once; all that matters is that all of it comes to an end. `openTimeout`: ms in which it is opened. `pace`: how
 * many times longer a session lasts without a word than on a quiet machine.
 */
async function useSession(port: number, openTimeout = 600, pace = 1): Promise<"usable" | "lost" | "not opened"> {
  const timeout = sessionTimeout * pace;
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
    // Sound again, on the next connection if need be, or over; a session that was never one expires.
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

/** Several at a time: most of them wait. */
async function inParallel(rounds: readonly (() => Promise<void>)[], lanes = 24): Promise<void> {
  const left = [...rounds];
  const lane = async (): Promise<void> => {
    for (let next = left.pop(); next !== undefined; next = left.pop()) await next();
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

// What is thrown into the process fails the run: vitest looks for it.
describe.runIf(isSelected("zookeeper"))("whatever a peer says, nothing is thrown and every call ends", () => {
  let zookeeper: StartedZooKeeper;
  let length = 0;
  beforeAll(async () => {
    zookeeper = await startZooKeeper();
    const sound = await SpoiledLink.start(zookeeper.port, (chunk) => ({ chunk }));
    expect(await useSession(sound.port, 20_000)).toBe("usable");
    length = sound.answered;
    await sound.close();
    expect(length).toBeGreaterThan(400);
  });
  afterAll(() => zookeeper?.stop());

  /** Every ninth byte, which ones by the seed; all of them with a round for each: `pnpm --filter scripts fuzz`. */
  const places = () =>
    Array.from({ length }, (_, place) => place).filter((place) => fuzzRounds >= length || place % 9 === fuzzSeed % 9);

  /** `from`: the first byte that is wrong. */
  async function round(mangle: Mangle, from = 0, pace?: number): Promise<string> {
    const way = await SpoiledLink.start(zookeeper.port, mangle);
    try {
      return await useSession(way.port, from > opening ? 20_000 : undefined, pace);
    } finally {
      await way.close();
    }
  }

  test("every call ends when the peer breaks off after a byte", async () => {
    const seen = new Set<string>();
    const cutAt = (cut: number) => async (pace: number) => {
      const outcome = await round(
        (chunk, offset) =>
          offset + chunk.length <= cut
            ? { chunk }
            : { chunk: chunk.subarray(0, Math.max(0, cut - offset)), last: true },
        cut,
        pace,
      );
      seen.add(outcome);
      if (cut > opening) expect(outcome).toBe("usable");
    };
    const rounds = places().map(
      (cut) => () => judge(sessionTimeout / 4, `it breaks off after ${cut} bytes`, cutAt(cut)),
    );
    await inParallel(rounds);
    expect(seen).toContain("usable");
  });

  for (const [what, spoil] of [
    ["turned around", (byte: number) => byte ^ 0xff],
    ["with its highest bit turned around", (byte: number) => byte ^ 0x80],
    ["one larger", (byte: number) => (byte + 1) & 0xff],
  ] as const) {
    test(`every call ends when one byte is ${what}`, async () => {
      const seen = new Set<string>();
      const rounds = places().map((at) => async () => {
        const outcome = await round((chunk, offset) => {
          const copy = Buffer.from(chunk);
          const byte = copy[at - offset];
          if (byte !== undefined) copy[at - offset] = spoil(byte);
          return { chunk: copy };
        }, at);
        seen.add(outcome);
      });
      await inParallel(rounds);
      expect(seen).toContain("usable");
    });
  }

  test(`every call ends when the peer sends any bytes at all (seed ${fuzzSeed})`, async () => {
    const rounds = Array.from({ length: 100 }, (_, n) => async () => {
      const random = new Random(fuzzSeed + n);
      await round((chunk, offset) => {
        // The greeting, in two of three rounds, so that later answers are spoiled too.
        if (offset === 0 && n % 3 > 0) return { chunk };
        const noise = random.bytes(4 + random.below(200));
        if (n % 2 === 1) noise.writeInt32BE(noise.length - 4, 0);
        return { chunk: noise };
      });
    });
    await inParallel(rounds);
  });
});
