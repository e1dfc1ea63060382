import { connect, createServer, type Socket } from "node:net";
import { createLocks, type Lock, type LockError, type Locks } from "@dlock/core";
import { type Database, isSelected, openPostgres } from "@dlock/testbed";
import { allowBackendError, assertFasterThan, paced, sleep, until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { PostgresReplyGuard } from "../../src/families/postgres/driver/reply-guard.js";
import { newKey, newTable } from "../helpers/server.js";

const letters = (text: string, ...numbers: number[]) => Buffer.concat([Buffer.from(text), Buffer.from(numbers)]);
const message = (kind: string, body: Buffer, length = body.length + 4) => {
  const header = Buffer.from([0, 0, 0, 0, 0]);
  header.write(kind, "latin1");
  header.writeUInt32BE(length, 1);
  return Buffer.concat([header, body]);
};
const ready = message("Z", Buffer.from("I"));
const authenticated = message("R", Buffer.alloc(4));
const text = (value: string) => Buffer.from(`${value}\0`);

/** One message of each kind that a broken or hostile server may send. */
const garbage: Readonly<Record<string, Buffer>> = {
  "an unknown kind of authentication": letters("R", 0, 0, 0, 8, 0, 0, 0x7f, 1),
  "an authentication without its number": letters("R", 0, 0, 0, 4),
  "a salt that is missing": letters("R", 0, 0, 0, 8, 0, 0, 0, 5),
  "SASL without a mechanism": letters("R", 0, 0, 0, 9, 0, 0, 0, 10, 0),
  "SASL that goes on before it began": letters("R", 0, 0, 0, 12, 0, 0, 0, 11, 114, 61, 120, 0),
  "SASL that ends before it began": letters("R", 0, 0, 0, 12, 0, 0, 0, 12, 118, 61, 120, 0),
  "a length of -1": letters("Z", 255, 255, 255, 255, 0, 0, 0),
  "a length of 0": letters("Z", 0, 0, 0, 0, 0),
  "a length of 3": letters("S", 0, 0, 0, 3, 0, 0),
  "a row of 2 GB": letters("D", 0x7f, 255, 255, 255, 0, 1),
  "a row of 100 MB": letters("D", 6, 0, 0, 0, 0, 1),
  "a row with a negative number of columns": message("D", Buffer.from([255, 255])),
  "a row whose value is longer than the row": message("D", Buffer.from([0, 1, 0x7f, 255, 255, 255])),
  "columns that are not there": message("T", Buffer.from([127, 255])),
  "an error without an end": message("E", Buffer.from("SFATAL")),
  "an error without a field": message("E", Buffer.alloc(0)),
  "an unknown kind of message": message("?", Buffer.from("what")),
  "a completion without text": message("C", Buffer.alloc(0)),
  "a copy that nobody asked for": message("G", Buffer.from([0, 255, 255])),
  "a web server": Buffer.from("HTTP/1.1 400 Bad Request\r\n\r\n"),
  zeros: Buffer.alloc(4_096),
  ones: Buffer.alloc(4_096, 255),
};

interface Listener {
  readonly url: string;
  readonly open: () => number;
}

/** Starts a fake server that calls `speak` after the client's first message. */
async function hostile(speak: (socket: Socket) => void): Promise<Listener> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {}).on("close", () => sockets.delete(socket));
    socket.once("data", () => speak(socket));
    socket.resume();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const { port } = server.address() as { readonly port: number };
  return { url: `postgres://u:p@127.0.0.1:${port}/d`, open: () => sockets.size };
}

/** Runs a few at a time, because the server limits its connections. */
async function each(work: (bytes: Buffer) => Promise<void>): Promise<void> {
  const all = Object.entries(garbage);
  while (all.length > 0) {
    await Promise.all(
      all.splice(0, 6).map(async ([name, bytes]) => {
        try {
          await work(bytes);
        } catch (error) {
          throw new Error(`with ${name}`, { cause: error });
        }
      }),
    );
  }
}

/** The kinds of connection: for statements, for notifications, and for session-based locks. */
const ways = ["strategy=version&notify=true", "strategy=for-update"];
const code = /^LOCK_(?:BACKEND|CONFIG)$/;

/** Returns the error, and how many milliseconds the call took to fail. */
async function failureOf(work: () => Promise<unknown>): Promise<{ readonly error: LockError; readonly took: number }> {
  const before = performance.now();
  try {
    await work();
  } catch (error) {
    return { error: error as LockError, took: performance.now() - before };
  }
  throw new Error("it went well");
}

/** A login error whose message repeats the start of a pattern, so that matching it takes quadratic time. */
const endless = message("E", Buffer.from(`SFATAL\0C28000\0M${"no pg_hba.conf entry ".repeat(100_000)}\0\0`));

describe.each(ways)("a fake server, with %s", (query) => {
  test("an error with a long message is reported immediately", async () => {
    const listener = await hostile((socket) => socket.write(endless));
    const locks = await createLocks(`${listener.url}?${query}`, { backendTimeout: 5_000 });
    onTestFinished(() => locks.close());
    const { error } = await failureOf(() => locks.tryAcquire("k"));
    expect(error.message).toMatch(/no pg_hba\.conf entry/);
    expect(error.message.length).toBeLessThan(3_000);
  });

  test("an unsupported authentication method is named in the error", async () => {
    const listener = await hostile((socket) => socket.write(letters("R", 0, 0, 0, 8, 0, 0, 0, 7)));
    const locks = await createLocks(`${listener.url}?${query}`);
    onTestFinished(() => locks.close());
    const { error } = await failureOf(() => locks.acquire("k"));
    expect(error).toMatchObject({ code: "LOCK_CONFIG", message: expect.stringMatching(/GSSAPI.*pg_hba\.conf/) });
  });

  test.each(Object.entries(garbage))("%s", async (_, bytes) => {
    const listener = await hostile((socket) => socket.write(bytes));
    await using locks = await createLocks(`${listener.url}?${query}`, { backendTimeout: 5_000 });
    for (const work of [() => locks.tryAcquire("k"), () => locks.acquire("k"), () => locks.inspect("k")]) {
      const { error, took } = await failureOf(work);
      expect(error.code).toMatch(code);
      assertFasterThan(took, 6_000);
    }
    await locks.close();
    await until(() => listener.open() === 0, 10_000);
  });

  test("garbage after a successful login", async () => {
    await each(async (bytes) => {
      const listener = await hostile((socket) => socket.write(Buffer.concat([authenticated, ready, bytes])));
      await using locks = await createLocks(`${listener.url}?${query}`, { backendTimeout: 500 });
      const { error } = await failureOf(() => locks.tryAcquire("k"));
      expect(error.code).toMatch(code);
    });
  });

  test("a disconnect after each byte of the greeting", async () => {
    const greeting = Buffer.concat([
      authenticated,
      message("S", text("server_version\x0017")),
      message("K", Buffer.alloc(8, 1)),
      ready,
    ]);
    const hangUp = async (bytes: number) => {
      const listener = await hostile((socket) => socket.end(greeting.subarray(0, bytes)));
      await using locks = await createLocks(`${listener.url}?${query}`, { backendTimeout: 500 });
      const { error } = await failureOf(() => locks.tryAcquire("k"));
      expect(error.code).toMatch(code);
    };
    await Promise.all(Array.from({ length: greeting.length + 1 }, (_, bytes) => hangUp(bytes)));
  });
});

/** Builds a row description with this many columns, and a row of NULL values. */
const names = (columns: number) => {
  const each = Array.from({ length: columns }, (_, column) => [text(`column_${column}`), Buffer.alloc(18)]).flat();
  return message("T", Buffer.concat([Buffer.from([columns >> 8, columns & 255]), ...each]));
};
const nulls = (columns: number) =>
  message("D", Buffer.concat([Buffer.from([columns >> 8, columns & 255]), Buffer.alloc(4 * columns, 255)]));

test.each<readonly [string, Buffer, Buffer]>([
  ["the row is never complete", message("D", Buffer.alloc(0), 15 * 2 ** 20), Buffer.alloc(2 ** 16)],
  ["rows without end", Buffer.alloc(0), message("D", Buffer.from([0, 0]))],
  ["notices without end", Buffer.alloc(0), message("N", Buffer.from("SNOTICE\0\0"))],
  ["parameters without end", Buffer.alloc(0), message("S", text("a\0b"))],
])("endless garbage is cut off without exhausting memory: %s", async (_, first, again) => {
  const chunk = Buffer.concat(Array.from({ length: Math.ceil(2 ** 16 / again.length) }, () => again));
  const listener = await hostile((socket) => {
    socket.write(Buffer.concat([authenticated, ready, first]));
    const sendEndlessly = () => {
      while (!socket.destroyed && socket.write(chunk));
    };
    socket.on("drain", sendEndlessly);
    sendEndlessly();
  });
  await using locks = await createLocks(listener.url, { backendTimeout: 2_000 });
  const before = process.memoryUsage().rss;
  const { error } = await failureOf(() => locks.tryAcquire("k"));
  expect(error.code).toBe("LOCK_BACKEND");
  expect(process.memoryUsage().rss - before).toBeLessThan(700 * 2 ** 20);
  await locks.close();
  await until(() => listener.open() === 0);
});

test("a row that lacks the described columns is rejected", async () => {
  const listener = await hostile((socket) => {
    socket.write(Buffer.concat([authenticated, ready]));
    // The driver copies all names for each row.
    socket.once("data", () =>
      socket.write(Buffer.concat([names(32_000), ...Array.from({ length: 50 }, () => nulls(0))])),
    );
  });
  await using locks = await createLocks(listener.url, { backendTimeout: 2_000 });
  const { error } = await failureOf(() => locks.tryAcquire("k"));
  expect(error).toMatchObject({
    code: "LOCK_BACKEND",
    message: expect.stringContaining("a row of 0 columns") as string,
  });
});

test("rows of NULLs are rejected once their column names exceed the memory limit for a reply", () => {
  const replies = new PostgresReplyGuard();
  replies.onReceive(names(1_600));
  const row = nulls(1_600);
  let rows = 0;
  expect(() => {
    for (; rows < 20_000; rows++) replies.onReceive(row);
  }).toThrow("the reply is larger than");
  // Each costs the driver about 100 kB.
  expect(rows).toBeLessThan(1_000);
});

/** A proxy that forwards all traffic until it is told to inject data for the clients. */
async function relay(database: Database) {
  const clients = new Set<Socket>();
  let doomed: ((client: Socket, answer: Buffer, request: Buffer) => void) | undefined;
  const server = createServer((client) => {
    const behind = connect(database.port, database.host);
    clients.add(client);
    client.on("error", () => {}).on("close", () => (clients.delete(client), behind.destroy()));
    behind.on("error", () => {}).on("close", () => client.destroy());
    client.pipe(behind);
    let request: Buffer = Buffer.alloc(0);
    client.on("data", (data: Buffer) => {
      request = data;
    });
    behind.on("data", (data: Buffer) => {
      if (doomed === undefined) client.write(data);
      else doomed(client, data, request);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const client of clients) client.destroy();
    server.close();
  });
  const url = new URL(database.url);
  url.port = String((server.address() as { readonly port: number }).port);
  return {
    url: url.href,
    /** Sends the data immediately, on every connection. */
    say: (bytes: Buffer) => clients.forEach((client) => client.write(bytes)),
    /** Sends the data instead of all further replies. */
    answerWith: (answer: typeof doomed) => void (doomed = answer),
  };
}

/** Truncates a reply after its first `statements` statements, but keeps the message that ends the reply. */
function shortened(answer: Buffer, statements: number): Buffer {
  const kept: Buffer[] = [];
  for (let at = 0, ended = 0; at < answer.length;) {
    const end = at + 1 + answer.readUInt32BE(at + 1);
    const kind = answer.toString("latin1", at, at + 1);
    if (ended < statements || kind === "Z") kept.push(answer.subarray(at, end));
    if (kind === "C") ended++;
    at = end;
  }
  return Buffer.concat(kept);
}

describe.runIf(isSelected("postgres"))("an established connection", () => {
  let database: Database;
  beforeAll(async () => {
    database = await openPostgres();
  });
  afterAll(() => database.stop());

  async function start(query: string, pace = 1) {
    const line = await relay(database);
    const locks = await createLocks(`${line.url}?${query}`, { backendTimeout: pace * 2_000, ttl: pace * 2_000 });
    onTestFinished(() => locks.close());
    return { line, locks };
  }

  /** Resolves if the lock can be acquired and excludes other clients. */
  async function isExclusive(locks: Locks, key: string): Promise<void> {
    let one: Lock | undefined;
    // An idle connection may only now turn out to be broken.
    await until(async () => {
      one = await locks.acquire(key, { waitTimeout: 20_000 }).catch(() => undefined);
      return one !== undefined;
    });
    const second = await locks.tryAcquire(key);
    // A stall can outlast the ttl. A second holder is then correct, provided that the first one has been told.
    expect(second === undefined || one?.signal.aborted, "the key has two holders").toBe(true);
    await second?.release();
    await one?.release();
  }

  describe.each(ways)("with %s", (way) => {
    const query = `${way}&table=${newTable()}`;
    // Create the table first. Table creation is serialized, so the last of six clients would miss its short timeout.
    beforeAll(async () => {
      await using locks = await createLocks(`${database.url}?${query}`);
      await locks.withLock(newKey(), () => {});
    });

    const receivesGarbageWhileIdle = (pace: number) =>
      each(async (bytes) => {
        const { line, locks } = await start(query, pace);
        const key = newKey();
        const lock = await locks.acquire(key);
        const waiting = locks.acquire(key, { waitTimeout: pace * 8_000 }).catch((error: unknown) => error as LockError);
        await sleep(30);
        line.say(bytes);
        await sleep(30);
        await lock.release().catch((error: LockError) => expect(error.code).toMatch(/^LOCK_/));
        const waited = await waiting;
        if ("code" in waited) expect(waited.code).toBe("LOCK_BACKEND");
        else await waited.release();
        await isExclusive(locks, key);
      });
    test("that receives garbage while idle", paced(receivesGarbageWhileIdle));

    const receivesGarbageReply = (pace: number) =>
      each(async (bytes) => {
        const { line, locks } = await start(query, pace);
        const key = newKey();
        const before = await locks.acquire(key);
        await before.release();
        line.answerWith((client) => client.write(bytes));
        const { error, took } = await failureOf(() => locks.tryAcquire(key, { backendTimeout: pace * 1_500 }));
        expect(error.code).toBe("LOCK_BACKEND");
        assertFasterThan(took, pace * 2_500);
        line.answerWith(undefined);
        await isExclusive(locks, key);
      });
    test("that receives garbage as a reply", paced(receivesGarbageReply));

    test("that receives an extra reply, or no reply", async () => {
      const row = message("D", Buffer.from([0, 1, 0, 0, 0, 1, 49]));
      const done = message("C", text("UPDATE 1"));
      const answers = [ready, Buffer.concat([done, ready, done, ready]), Buffer.concat([row, ready]), done];
      for (const answer of answers) {
        const { line, locks } = await start(query);
        const key = newKey();
        const lock = await locks.acquire(key);
        line.say(answer);
        await sleep(20);
        // Either another client holds the lock or the outcome is unknown. It is never granted twice.
        const second = await locks.tryAcquire(key).catch(allowBackendError);
        if (second !== undefined) expect(lock.signal.aborted).toBe(true);
        await second?.release().catch(() => {});
        await lock.release().catch(() => {});
        await isExclusive(locks, key);
      }
    });

    test("that closes after any byte of a reply", async () => {
      for (const bytes of [1, 2, 4, 5, 6, 11, 30]) {
        const { line, locks } = await start(query);
        const key = newKey();
        await (await locks.acquire(key)).release();
        line.answerWith((client) =>
          client.end(
            Buffer.concat([message("1", Buffer.alloc(0)), message("2", Buffer.alloc(0)), Buffer.alloc(30)]).subarray(
              0,
              bytes,
            ),
          ),
        );
        const { error } = await failureOf(() => locks.tryAcquire(key, { backendTimeout: 1_000 }));
        expect(error.code).toBe("LOCK_BACKEND");
        line.answerWith(undefined);
        await isExclusive(locks, key);
      }
    });
  });

  test("that drops the last replies does not grant a lock", async () => {
    const line = await relay(database);
    const query = `strategy=for-update&table=${newTable()}`;
    const open = (url: string) => createLocks(`${url}?${query}`);
    const [holder, other] = [await open(database.url), await open(line.url)];
    onTestFinished(() => holder.close());
    // Closing would otherwise wait until the failed attempts can no longer take effect.
    onTestFinished(() => other.close({ timeout: 500 }));
    for (const statements of [1, 2, 3]) {
      const key = newKey();
      const lock = await holder.acquire(key);
      // Other replies must stay intact: the client logs in, and checks that the last round's session has ended.
      line.answerWith((client, answer, request) => {
        client.write(request.includes(key) ? shortened(answer, statements) : answer);
      });
      await expect(other.tryAcquire(key)).rejects.toMatchObject({
        code: "LOCK_BACKEND",
        message: expect.stringContaining(`received ${statements} replies`) as string,
      });
      await lock.release();
    }
  });
});
