import {
  type AboutCall,
  createLocks,
  type Entry,
  LockError,
  type LockErrorCode,
  type Member,
  Moment,
  pause,
  recommend,
  requireModes,
  settleBy,
  Tenure,
  type Where,
} from "@dlock/core";
import { KeepAlive } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";

const request = { key: "k", id: "me", owner: "o", ttl: 1_000, mode: "exclusive", limit: 1, join: false } as const;

test("an adapter finds the tools of earlier releases in @dlock/core, with their old arguments", async () => {
  const provider = memoryProvider();
  const semaphore = { key: "k", mode: "exclusive", limit: 2 } as const;
  requireModes(provider.guarantees, semaphore);
  expect(() => requireModes({ ...provider.guarantees, modes: ["exclusive"] }, semaphore)).toThrow("no semaphore");
  const claim = provider.claim(request);
  const asked = new Moment();
  await claim.tryAcquire(asked.at + 1_000);
  expect(asked.sleptSince).toBe(false);
  const tenure = new Tenure(claim, asked, { key: "k", ttl: 1_000 });
  tenure.throwIfLost(500);
  expect(tenure.deadline).toBeGreaterThan(asked.at + 900);
  tenure.giveUp();
  await pause(1, { background: false });
  const late = settleBy(
    () => new Promise(() => {}),
    asked.at,
    () => new Error("too late"),
    { background: false },
  );
  await expect(late).rejects.toThrow("too late");
});

test("a class that is derived from KeepAlive finds the earlier names in its lease", () => {
  class Derived extends KeepAlive {
    check(): void {
      const short = this.lease.ask(100);
      this.lease.doubt(short);
      const refused = this.lease.ask(50);
      this.lease.forget(refused);
      const long = this.lease.ask(5_000);
      expect(long.span).toBe(100);
      expect(this.lease.prove(long)).toBe(true);
    }
  }
  const derived = new Derived(memoryProvider().claim(request), { asked: new Moment() }, { key: "k", ttl: 1_000 });
  derived.check();
  derived.giveUp();
});

test("a program finds the types of earlier releases", async () => {
  const member: Member = "memory:";
  const entry: Entry = { url: member };
  const where: Where = entry;
  const received: AboutCall[] = [];
  const locks = await createLocks(where, { on: { acquired: (event) => received.push(event) } });
  await locks.withLock("k", () => {});
  await locks.close();
  expect(received).toMatchObject([{ key: "k" }]);
  expect((await recommend({ exclusion: "consensus" })).others[0]?.shortfalls[0]?.entry).toBe("exclusion");
});

test("a class that extends LockError gives the code to its constructor, or sets it itself", () => {
  class Now extends LockError {
    constructor(cause?: unknown) {
      super("LOCK_CONFIG", "the message", "the key", cause);
    }
  }
  class Before extends LockError {
    override readonly code: LockErrorCode = "LOCK_CONFIG";
    constructor(cause?: unknown) {
      super("the message", "the key", cause);
    }
  }
  const cause = new Error("why");
  for (const error of [new Now(cause), new Before(cause)]) {
    expect(error).toMatchObject({ code: "LOCK_CONFIG", message: "the message", key: "the key", cause });
  }
});
