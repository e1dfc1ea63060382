import { join } from "node:path";
import { createLocks, LockBackendError } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { isSelected, startMariadb, startMysql } from "@dlock/testbed";
import { deadlineIn, sleep, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { ServerDatabase } from "../../src/client/database/server-database.js";
import type { Bindings, Database, Reply } from "../../src/families/contract/database.js";
import { SqliteDatabase } from "../../src/families/sqlite/database.js";
import { sqlProvider, type VersionProvider } from "../../src/index.js";
import { newKey, openServers } from "../helpers/server.js";
import { claim, directory, tryAcquire } from "../helpers/store.js";

const minute = 60_000;
const modes = [{}, { mode: "shared" }, { limit: 2 }] as const;
const servers = await openServers("postgres", "mariadb", "mysql");
const backends: { name: string; url?: string; isFrozen?: boolean }[] = [
  { name: "sqlite" },
  ...servers.map(({ name, database }) => ({ name, url: database.url })),
];
for (const name of (["mariadb", "mysql"] as const).filter((one) => isSelected(one))) {
  const database = await (name === "mariadb" ? startMariadb : startMysql)({ "sysdate-is-now": "ON" });
  afterAll(() => database.stop());
  backends.push({ name: `${name} with sysdate-is-now`, url: database.url, isFrozen: true });
}

interface Statement {
  readonly sql: string;
  readonly bindings: Bindings;
  /** Runs the statement, however long ago its caller gave up. */
  deliver(): Promise<Reply>;
}

const isJoin = ({ sql }: Statement) => sql.includes(":room");
const isAttempt = ({ bindings }: Statement) => "ttl" in bindings;
const isDowngrade = ({ sql }: Statement) => /SET (lease\.)?claim = :group/.test(sql);
const isRelease = ({ sql, bindings }: Statement) => /DELETE|claim = ''/.test(sql) && "key" in bindings;
const timeOut = () => Promise.reject(new LockBackendError("no reply", { retryable: true }));

async function deliverAll(statements: readonly Statement[]): Promise<void> {
  expect(statements).not.toEqual([]);
  for (const statement of statements) await statement.deliver();
}

describe.each(backends)("on $name", ({ name, url, isFrozen = false }) => {
  async function setUp(options: { readonly queue?: false } = {}) {
    const where = url === undefined ? { filename: join(directory(), "locks.db") } : { url };
    const [provider, other] = [
      sqlProvider(where, { ...(url !== undefined && options), strategy: "version" }),
      sqlProvider(where, { strategy: "version" }),
    ];
    for (const each of [provider, other]) {
      onTestFinished(() => each.close());
      await tryAcquire(claim(each, newKey(), minute, { mode: "shared" }), minute);
    }
    const key = newKey();
    const sent: Statement[] = [];
    let trap: { matches(statement: Statement): boolean; handle(statement: Statement): Promise<Reply> } | undefined;
    const prototype: Database = (url === undefined ? SqliteDatabase : ServerDatabase).prototype;
    const query: Database["query"] = Reflect.get(prototype, "query");
    const spy = vi.spyOn(prototype, "query").mockImplementation(function (this: Database, sql, bindings) {
      const statement = {
        sql,
        bindings,
        deliver: () => query.call(this, sql, bindings, { deadline: deadlineIn(minute) }),
      };
      sent.push(statement);
      const due = trap;
      if (!due?.matches(statement)) return statement.deliver();
      trap = undefined;
      return due.handle(statement);
    });
    onTestFinished(() => spy.mockRestore());
    /** Lets `handle` answer the next statement that matches. */
    const intercept = (
      matches: (statement: Statement) => boolean,
      handle: (statement: Statement) => Promise<Reply>,
    ) => {
      trap = { matches, handle };
    };
    /** Lets the next statement that matches time out. The test can deliver it later. */
    const holdBack = (matches: (statement: Statement) => boolean): Statement[] => {
      const late: Statement[] = [];
      intercept(matches, (statement) => {
        late.push(statement);
        return timeOut();
      });
      return late;
    };
    const takeSent = () => sent.splice(0);
    const remainingMs = async (of = key) => (await other.inspect(of)).holders[0]?.expiresIn;
    return { provider, other, key, intercept, holdBack, takeSent, remainingMs };
  }

  test("the late clean-up after a lost join spares the permit that the claim has won since", async () => {
    const { provider, other, key, intercept, takeSent } = await setUp();
    const permit = (from = other) => claim(from, key, minute, { limit: 2 });
    const [loser, winner] = [permit(provider), permit()];
    await tryAcquire(permit(), minute);
    intercept(isJoin, async (statement) => {
      await tryAcquire(winner, minute);
      takeSent();
      return statement.deliver();
    });
    expect(await tryAcquire(loser, minute)).toBeUndefined();
    const late = takeSent();
    await winner.release();
    expect(await tryAcquire(loser, minute)).toBeTypeOf("bigint");
    await deliverAll(late);
    expect(await tryAcquire(permit(), minute)).toBeUndefined();
  });

  test.runIf(url)("the join that follows the insert of a new key has no effect after its deadline", async () => {
    const { provider, key, intercept, takeSent, remainingMs } = await setUp();
    intercept(isJoin, timeOut);
    takeSent();
    await expect(tryAcquire(claim(provider, key, minute, { mode: "shared" }), 1_000)).rejects.toThrow("no reply");
    await sleep(1_100);
    await deliverAll(takeSent().filter(isJoin));
    expect(await remainingMs()).toBeUndefined();
  });

  // On MySQL and MariaDB, the first release deletes the pending row that a late join would need.
  test.runIf(url).each(name === "postgres" ? modes : [{}])(
    "a call with %o that is aborted while its attempt stalls ends the hold that the attempt takes later",
    async (options) => {
      const { provider, key, intercept, remainingMs } = await setUp();
      await using locks = await createLocks(provider, { ttl: 10 * minute, backendTimeout: 2_000 });
      const caller = new AbortController();
      let wasTaken = false;
      intercept(isAttempt, (attempt) => {
        caller.abort();
        intercept(isRelease, async (release) => {
          const reply = await release.deliver();
          // The attempt is in time however slow the machine is.
          Object.assign(attempt.bindings, { deadline: Number.MAX_SAFE_INTEGER });
          await attempt.deliver();
          wasTaken = (await remainingMs()) !== undefined;
          return reply;
        });
        return sleep(10).then(timeOut);
      });
      await expect(locks.acquire(key, { ...options, signal: caller.signal })).rejects.toThrow("aborted");
      await until(() => wasTaken);
      await expect.poll(() => remainingMs(), { timeout: 10_000 }).toBeUndefined();
    },
  );

  test("a late downgrade cannot slip between the statements of a release", async () => {
    const { provider, key, intercept, holdBack, remainingMs } = await setUp();
    const holder = claim(provider, key);
    await tryAcquire(holder, minute);
    const late = holdBack(isDowngrade);
    await expect(holder.downgrade?.()).rejects.toThrow("no reply");
    intercept(isRelease, async (release) => {
      const reply = await release.deliver();
      await deliverAll(late.splice(0));
      return reply;
    });
    await holder.release();
    expect(late).toEqual([]);
    expect(await remainingMs()).toBeUndefined();
  });

  describe.runIf(url)("after a downgrade", () => {
    const lease = { owner: "test", ttl: minute };

    /** Gives the lock to the ticket `id`, and returns a function with which `holder` resumes it. */
    async function issueTicket(provider: VersionProvider, key: string, holder: Claim) {
      const issuer = claim(provider, key);
      await tryAcquire(issuer, minute);
      await issuer.transfer?.({ ...lease, toTicket: "id" }, deadlineIn(minute));
      return () => holder.transfer?.({ ...lease, fromTicket: "id" }, deadlineIn(minute));
    }

    test("a repeated release ends the hold of a late attempt", async () => {
      const { provider, key, holdBack, remainingMs } = await setUp();
      const holder = claim(provider, key);
      const late = holdBack(isAttempt);
      await expect(tryAcquire(holder, minute)).rejects.toThrow("no reply");
      await tryAcquire(holder, minute);
      expect(await holder.downgrade?.()).toBe(true);
      await holder.release();
      await deliverAll(late);
      expect(await remainingMs()).toBeGreaterThan(0);
      await holder.release();
      expect(await remainingMs()).toBeUndefined();
    });

    test("a repeated release ends the hold of a late resumption", async () => {
      const { provider, key, holdBack, remainingMs } = await setUp();
      const holder = claim(provider, key);
      const resume = await issueTicket(provider, key, holder);
      const late = holdBack(isAttempt);
      await expect(resume()).rejects.toThrow("no reply");
      await resume();
      expect(await holder.downgrade?.()).toBe(true);
      await holder.release();
      await issueTicket(provider, key, holder);
      await deliverAll(late);
      await holder.release();
      // With a frozen clock, the late statement takes nothing, because it names the state that it has read.
      expect((await remainingMs()) !== undefined).toBe(isFrozen);
    });

    test.each([
      ["an acquisition", 0],
      ["a resumed ticket", 0],
      ["a failed attempt", 1],
    ])("of %s, renewals look only among the readers, and a release proves a loss", async (start, extraCount) => {
      const { provider, other, key, holdBack, takeSent } = await setUp();
      const holder = claim(provider, key);
      if (start === "a failed attempt") {
        holdBack(isAttempt);
        await expect(tryAcquire(holder, minute)).rejects.toThrow("no reply");
      }
      const resume = start === "a resumed ticket" ? await issueTicket(provider, key, holder) : undefined;
      const token = await (resume?.() ?? tryAcquire(holder, minute));
      await holder.downgrade?.();
      await other.evict?.(key, token!);
      const countLeaseStatements = () =>
        takeSent().filter(({ sql, bindings }) => "claim" in bindings && !sql.includes("_holders")).length;
      takeSent();
      expect(await holder.renew(minute)).toBe(false);
      expect(countLeaseStatements()).toBe(0);
      await holder.release();
      expect(countLeaseStatements()).toBe(extraCount);
      expect(holder.missingAtRelease).toBe("lost");
    });
  });

  test("permits that repeat their attempts together keep their tokens", async () => {
    const { provider, key } = await setUp();
    const permits = [1, 2, 3].map(() => claim(provider, key, minute, { limit: 3 }));
    const tryAll = () => Promise.all(permits.map((permit) => tryAcquire(permit)));
    const tokens = await tryAll();
    expect(tokens).not.toContain(undefined);
    expect(await tryAll()).toEqual(tokens);
  });

  test.for([{}, { queue: false }] as const)(
    "the late row of a waiting writer spares the hold that it has downgraded since (%o)",
    async (options) => {
      const { provider, other, key, takeSent } = await setUp(options);
      const [reader, writer] = [claim(other, key, minute, { mode: "shared" }), claim(provider, key)];
      await tryAcquire(reader, minute);
      await tryAcquire(writer, minute);
      takeSent();
      const stop = new AbortController();
      const turn = writer.waitTurn?.(stop.signal);
      const late: Statement[] = [];
      await until(() => late.push(...takeSent().filter(({ sql }) => sql.includes("INSERT"))) > 0);
      // A try is refused while the writer's own poll is still writing to the row of the lease.
      await until(() => writer.silentSince === undefined);
      stop.abort();
      await turn;
      await reader.release();
      expect(await tryAcquire(writer, minute)).toBeTypeOf("bigint");
      expect(await writer.downgrade?.()).toBe(true);
      await deliverAll(late);
      expect((await other.inspect(key)).holders).toMatchObject([{ mode: "shared" }]);
    },
  );

  test.runIf(/^(mariadb|mysql)/.test(name))("late pending rows do not admit two claims for one permit", async () => {
    const { provider, key, intercept, takeSent } = await setUp();
    const permit = () => claim(provider, key, minute, { limit: 2 });
    const last = permit();
    intercept(({ sql }) => sql.includes(":entering"), timeOut);
    await expect(tryAcquire(last, minute)).rejects.toThrow("no reply");
    const late = takeSent();
    intercept(
      (statement) => isJoin(statement) && statement.bindings["count"] === 2,
      (statement) => deliverAll(late).then(() => statement.deliver()),
    );
    // The first claim joins alone, and the other two in one batch.
    const tokens = await Promise.all([permit(), permit(), last].map((each) => tryAcquire(each, minute)));
    expect(tokens.filter((token) => token !== undefined)).toHaveLength(2);
  });

  test.runIf(isFrozen)("a repeated attempt that cannot see time pass has no effect after another join", async () => {
    const { provider, other, key, takeSent } = await setUp();
    const holder = claim(provider, key, minute, { limit: 2 });
    await tryAcquire(holder, minute);
    await tryAcquire(holder, minute);
    const late = takeSent().findLast(({ bindings }) => "ttl" in bindings)!;
    expect(await late.deliver()).toMatchObject({ affected: 2 });
    await tryAcquire(claim(other, key, minute, { limit: 2 }), minute);
    expect(await late.deliver()).toMatchObject({ affected: 0 });
  });

  describe.each(modes)("with %j", (options) => {
    test.each([
      ["shortens an extended lease", 10 * minute, 1],
      ["shortens an extended lease", 10 * minute, 2],
      ["lengthens a cooldown", minute, 1],
      ["lengthens a cooldown", minute, 2],
    ])("no late renewal %s of %d ms, in a batch of %d", async (_, ttl, count) => {
      const { provider, key, takeSent, remainingMs } = await setUp();
      const keys = [key, Object.keys(options).length > 0 ? key : newKey()].slice(0, count);
      const holders = keys.map((each) => claim(provider, each, 3 * minute, options));
      for (const holder of holders) await tryAcquire(holder, minute);
      takeSent();
      await Promise.all(holders.map((holder) => holder.renew(3 * minute)));
      const late = takeSent();
      for (const holder of holders) expect(await holder.renew(ttl)).toBe(true);
      await deliverAll(late);
      expect(await remainingMs()).toBeGreaterThan(ttl - minute);
      expect(await remainingMs()).toBeLessThanOrEqual(ttl);
    });

    test("a renewal after its deadline does not lengthen the lease", async () => {
      const { provider, key, intercept, takeSent } = await setUp();
      const holder = claim(provider, key, minute, options);
      await tryAcquire(holder, minute);
      intercept(({ bindings }) => "ttl" in bindings, timeOut);
      await expect(holder.renew(2 * minute)).rejects.toThrow("no reply");
      const late = takeSent().findLast(({ bindings }) => "ttl" in bindings)!;
      // Moving the deadline back stands in for a minute on the network.
      Object.assign(late.bindings, { deadline: Number(late.bindings["deadline"]) - 1_000 * minute });
      expect(await late.deliver()).toMatchObject({ affected: 0 });
    });

    test("an unanswered shortening does not undo a later extension", async () => {
      const { provider, key, intercept, takeSent, remainingMs } = await setUp();
      const holder = claim(provider, key, minute, options);
      await tryAcquire(holder, minute);
      takeSent();
      intercept(({ bindings }) => "ttl" in bindings, timeOut);
      await expect(holder.renew(200)).rejects.toThrow("no reply");
      const late = takeSent();
      expect(await holder.renew(10 * minute)).toBe(true);
      await deliverAll(late);
      expect(await remainingMs()).toBeGreaterThan(9 * minute);
    });

    test.runIf(isFrozen)("a shortening that cannot see its deadline pass spares a later extension", async () => {
      const { provider, key, takeSent, remainingMs } = await setUp();
      const holder = claim(provider, key, 3 * minute, options);
      await tryAcquire(holder, minute);
      takeSent();
      await holder.renew(minute);
      const late = takeSent();
      await holder.renew(10 * minute);
      await deliverAll(late);
      expect(await remainingMs()).toBeGreaterThan(9 * minute);
    });

    // On SQLite, the attempts of a claim run one after the other in its own process.
    test.runIf(url)("late attempts change neither the token nor the extended lease of a hold", async () => {
      const { provider, other, key, takeSent, remainingMs } = await setUp();
      const holder = claim(provider, key, minute, options);
      const fencingToken = await tryAcquire(holder, minute);
      await tryAcquire(holder, minute);
      const late = takeSent();
      await holder.renew(10 * minute);
      await deliverAll(late);
      expect(await remainingMs()).toBeGreaterThan(9 * minute);
      expect((await other.inspect(key)).holders).toMatchObject([{ fencingToken }]);
    });

    test("the late undo of a late grant spares the hold of the retry", async () => {
      const { provider, other, key, intercept } = await setUp();
      const holder = claim(provider, key, minute, options);
      const late: Statement[] = [];
      intercept(
        ({ sql }) => sql.includes(":ttl"),
        async (statement) => {
          // The server grants the lock however slow the machine is, and only the reply is late.
          if (url !== undefined) Object.assign(statement.bindings, { deadline: Number.MAX_SAFE_INTEGER });
          const reply = await statement.deliver();
          await sleep(1_100);
          intercept(isRelease, (undo) => {
            late.push(undo);
            return timeOut();
          });
          return reply;
        },
      );
      // On a stalled machine, an attempt can end before it has sent its statement.
      for (let attempts = 0; attempts < 20 && late.length === 0; attempts++) {
        await tryAcquire(holder, 1_000).catch(() => sleep(300));
      }
      const fencingToken = await tryAcquire(holder, minute);
      await deliverAll(late);
      expect((await other.inspect(key)).holders).toMatchObject([{ fencingToken }]);
    });

    test("a late eviction spares the next hold of the same claim", async () => {
      const { provider, other, key, takeSent } = await setUp();
      const holder = claim(provider, key, minute, options);
      const evicted = await tryAcquire(holder, minute);
      takeSent();
      await other.evict?.(key, evicted!);
      const late = takeSent();
      const fencingToken = await tryAcquire(holder, minute);
      expect(fencingToken).toBeGreaterThan(evicted!);
      await deliverAll(late);
      expect((await other.inspect(key)).holders).toMatchObject([{ fencingToken }]);
    });

    test("a renewal cuts back a lease that is too long, as after the clock was set back", async () => {
      const { provider, key, takeSent, remainingMs } = await setUp();
      const holder = claim(provider, key, minute, options);
      await tryAcquire(holder, minute);
      await holder.renew(minute);
      const renewal = takeSent().findLast(({ bindings }) => "ttl" in bindings)!;
      Object.assign(renewal.bindings, { ttl: 60 * minute, deadline: Number.MAX_SAFE_INTEGER });
      await renewal.deliver();
      expect(await remainingMs()).toBeGreaterThan(minute);
      expect(await holder.renew(minute)).toBe(true);
      expect(await remainingMs()).toBeLessThanOrEqual(minute);
    });
  });
});
