import { connect, createServer, type Socket } from "node:net";
import { createLocks, type Lock, type LockError, type Locks } from "@dlock/core";
import { type Database, isSelected, openMariadb } from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { MysqlReplyGuard } from "../../src/families/mysql/driver/reply-guard.js";
import { newKey, newTable } from "../helpers/server.js";

const ways = ["version", "for-update", "advisory"];
const code = /^LOCK_(?:BACKEND|CONFIG)$/;

const packet = (sequence: number, ...body: readonly (number | string)[]) => {
  const bytes = Buffer.concat(
    body.map((part) => (typeof part === "string" ? Buffer.from(part, "latin1") : Buffer.from([part]))),
  );
  const header = Buffer.from([0, 0, 0, sequence]);
  header.writeUIntLE(bytes.length, 0, 3);
  return Buffer.concat([header, bytes]);
};
const greeting = packet(
  0,
  "\x0a8.4.0\0\x01\0\0\0aaaaaaaa\0\xff\xf7\x2d\x02\0\xff\xdf\x15\0\0\0\0\0\0\0\0\0\0bbbbbbbbbbbb\0mysql_native_password\0",
);
const ok = (sequence: number) => packet(sequence, 0, 0, 0, 2, 0, 0, 0);

/** One of each kind of message that a broken or hostile server may send in reply to a command's first packet. */
const garbage: Readonly<Record<string, Buffer>> = {
  nothing: packet(1),
  "an error without a message": packet(1, 0xff),
  "an error without its number": packet(1, 0xff, 1),
  "an OK without an end": packet(1, 0, 0xfe),
  "an OK whose length is longer": packet(1, 0, 0xfe, "\xff\xff\xff\xff\xff\xff\xff\xff"),
  "an insert id that is no number": packet(1, 0, 1, 0xfb, 2, 0, 0, 0),
  "a file that it asks for behind an answer": Buffer.concat([
    packet(1, 0, 0, 0, 8, 0, 0, 0),
    packet(2, 0xfb, "/etc/passwd"),
  ]),
  "columns that do not come": packet(1, 0xfc, 0xff, 0xff),
  "columns without number": packet(1, 0xfe, "\xff\xff\xff\xff\xff\xff\xff\xff"),
  "a column that is no column": Buffer.concat([packet(1, 1), packet(2, 0xfd, 0xff)]),
  "a file that it asks for": packet(1, 0xfb, "/etc/passwd"),
  "another way to log in": packet(1, 0xfe, "nothing_known\0"),
  "the way __proto__": packet(1, 0xfe, "__proto__\0"),
  "more of it than asked for": packet(1, 1, 4),
  "a packet out of order": ok(9),
  "a packet out of order without a body": packet(7),
  "a packet of 16 MB": Buffer.from([0xff, 0xff, 0xff, 1, 0]),
  "a web server": Buffer.from("HTTP/1.1 400 Bad Request\r\n\r\n"),
  zeros: Buffer.alloc(4_096),
  ones: Buffer.alloc(4_096, 255),
};

test("rows of NULLs are rejected once their column names exceed the memory limit for a reply", () => {
  const replies = new MysqlReplyGuard();
  replies.onReceive(greeting);
  replies.onSend(packet(0, 3, "SELECT 1"));
  replies.onReceive(packet(1, 0xfc, 0xa0, 0x0f));
  let bytes = 0;
  expect(() => {
    for (let sequence = 2; bytes < 2 ** 26; sequence = (sequence + 1) & 0xff) {
      const row = packet(sequence, "\xfb".repeat(4_000));
      replies.onReceive(row);
      bytes += row.length;
    }
  }).toThrow("the reply is too large");
  // The driver needs up to 40 bytes of memory per byte.
  expect(bytes * 40).toBeLessThan(300 * 2 ** 20);
});

interface Listener {
  readonly url: string;
  readonly open: () => number;
}

/** Starts a fake server. */
async function hostile(speak: (socket: Socket) => void): Promise<Listener> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {}).on("close", () => sockets.delete(socket));
    socket.resume();
    speak(socket);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const { port } = server.address() as { readonly port: number };
  return { url: `mysql://u:p@127.0.0.1:${port}/d`, open: () => sockets.size };
}

async function failureOf(work: () => Promise<unknown>): Promise<{ readonly error: LockError }> {
  try {
    await work();
  } catch (error) {
    return { error: error as LockError };
  }
  throw new Error("it went well");
}

/** Gives a packet the next sequence ID of the conversation. */
const behind = (bytes: Buffer, sequence: number) => {
  const moved = Buffer.from(bytes);
  if (moved[3] === 1) moved[3] = sequence;
  return moved;
};

const scenarios: Readonly<Record<string, (socket: Socket, bytes: Buffer) => void>> = {
  "in place of a greeting": (socket, bytes) => socket.write(behind(bytes, 0)),
  "behind the greeting": (socket, bytes) => socket.write(Buffer.concat([greeting, bytes])),
  "after the log-in": (socket, bytes) => {
    socket.write(greeting);
    socket.once("data", () => socket.write(behind(bytes, 2)));
  },
  "to the first statement": (socket, bytes) => {
    socket.write(greeting);
    socket.once("data", () => {
      socket.write(ok(2));
      socket.once("data", () => socket.write(bytes));
    });
  },
};

/** Runs all cases concurrently, because most of them just wait. */
const each = async (work: (bytes: Buffer, name: string) => Promise<void>): Promise<void> => {
  await Promise.all(
    Object.entries(garbage).map(([name, bytes]) =>
      work(bytes, name).catch((cause: Error) => {
        throw new Error(`${name}: ${cause.message}`, { cause });
      }),
    ),
  );
};

describe("garbage from a fake server", () => {
  test.each(Object.entries(scenarios))("%s", (_, scene) =>
    each(async (bytes, name) => {
      const listener = await hostile((socket) => scene(socket, bytes));
      await using locks = await createLocks(listener.url, { backendTimeout: 600 });
      const { error } = await failureOf(() => locks.tryAcquire("k"));
      expect(error.code, name).toMatch(code);
      await locks.close();
      await until(() => listener.open() === 0, 10_000);
    }),
  );
});

test("a disconnect after each byte of the greeting", async () => {
  await Promise.all(
    Array.from({ length: greeting.length + 1 }, async (_, bytes) => {
      const listener = await hostile((socket) => socket.end(greeting.subarray(0, bytes)));
      await using locks = await createLocks(listener.url, { backendTimeout: 600 });
      expect((await failureOf(() => locks.tryAcquire("k"))).error.code).toMatch(code);
    }),
  );
});

test("an endless reply is cut off without exhausting memory", async () => {
  const part = Buffer.concat([Buffer.from([0xff, 0xff, 0xff, 0]), Buffer.alloc(0xffffff)]);
  const listener = await hostile((socket) => {
    socket.write(greeting);
    let sequence = 2;
    const sendEndlessly = () => {
      do {
        part[3] = sequence++ & 0xff;
      } while (!socket.destroyed && sequence < 60 && socket.write(Buffer.from(part)));
    };
    socket.once("data", sendEndlessly).on("drain", sendEndlessly);
  });
  await using locks = await createLocks(listener.url, { backendTimeout: 10_000 });
  const before = process.memoryUsage().rss;
  expect((await failureOf(() => locks.tryAcquire("k"))).error.message).toContain("the reply is too large");
  expect(process.memoryUsage().rss - before).toBeLessThan(700 * 2 ** 20);
  await locks.close();
  await until(() => listener.open() === 0);
});

describe.runIf(isSelected("mariadb"))("an established connection", () => {
  let database: Database;
  beforeAll(async () => {
    database = await openMariadb();
  });
  afterAll(() => database.stop());

  /** A proxy that forwards all traffic until it is told to inject data for the clients. */
  async function start(query: string) {
    const clients = new Set<Socket>();
    let doomed: Buffer | undefined;
    const server = createServer((client) => {
      const server = connect(database.port, database.host);
      clients.add(client);
      client.on("error", () => {}).on("close", () => (clients.delete(client), server.destroy()));
      server.on("error", () => {}).on("close", () => client.destroy());
      client.pipe(server);
      server.on("data", (data: Buffer) => client.write(doomed ?? data));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const url = new URL(database.url);
    url.port = String((server.address() as { readonly port: number }).port);
    const locks = await createLocks(`${url.href}?${query}`, {
      backendTimeout: 10_000,
      ttl: 2_000,
    });
    onTestFinished(async () => {
      await locks.close();
      for (const client of clients) client.destroy();
      server.close();
    });
    return {
      locks,
      say: (bytes: Buffer) => clients.forEach((client) => client.write(bytes)),
      answerWith: (bytes: Buffer | undefined) => void (doomed = bytes),
    };
  }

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

  describe.each(ways)("with %s", (strategy) => {
    const query = `strategy=${strategy}&table=${newTable()}`;

    test("that receives garbage while idle", () =>
      each(async (bytes, name) => {
        const { say, locks } = await start(query);
        const key = newKey();
        const lock = await locks.acquire(key);
        const waiting = locks.acquire(key, { waitTimeout: 20_000 }).catch((error: unknown) => error as LockError);
        await sleep(30);
        say(bytes);
        await sleep(30);
        await lock.release().catch((error: LockError) => expect(error.code, name).toMatch(/^LOCK_/));
        const waited = await waiting;
        if ("code" in waited) expect(waited.code, name).toBe("LOCK_BACKEND");
        else await waited.release();
        await isExclusive(locks, key);
      }));

    test("that receives garbage as a reply", () =>
      each(async (bytes, name) => {
        const { answerWith, locks } = await start(query);
        const key = newKey();
        await (await locks.acquire(key)).release();
        answerWith(bytes);
        const { error } = await failureOf(() => locks.tryAcquire(key, { backendTimeout: 1_500 }));
        expect(error.code, name).toBe("LOCK_BACKEND");
        answerWith(undefined);
        await isExclusive(locks, key);
      }));
  });
});
