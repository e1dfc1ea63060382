import { connect, createServer, type Socket } from "node:net";
import type { Database } from "@dlock/testbed";
import { onTestFinished } from "vitest";

const greetingHeader = 5;
/** The requests that prepare a statement, and that run one. */
const [prepares, executes] = [0x16, 0x17];
const queries = 0x03;

/** How ProxySQL refuses a client whose statements it would send to two servers. */
const lockedToGroup = refusal(9006, "connection is locked to hostgroup 10 but trying to reach hostgroup 20");

/** Builds the packet with which MySQL rejects a connection or its first request. */
export function refusal(code: number, why: string, number = 1): Buffer {
  const body = Buffer.concat([Buffer.from([0xff, code & 0xff, code >> 8]), Buffer.from(`#HY000${why}`)]);
  return Buffer.concat([Buffer.from([body.length & 0xff, body.length >> 8, 0, number]), body]);
}

interface PoolerOptions {
  /** Reads go to another server, except those of a client that has set something. */
  readonly splits?: boolean;
  /** Is asked for each statement whether to send it twice, as ProxySQL does if it loses the first reply. */
  readonly repeats?: (sql: string) => boolean;
  /** `LAST_INSERT_ID()` returns the value from before the request, as it does on Vitess and TiDB. */
  readonly hasStaleInsertId?: boolean;
  /** Is asked for each statement, which the server still runs, whether to answer it with a `refusal`. */
  readonly replacesReply?: (sql: string) => Buffer | undefined;
}

/** Builds the request that saves the insert ID. A client that sends query attributes needs an empty list of them. */
function saveInsertId(hasAttributes: boolean): Buffer {
  const body = Buffer.from(`\x03${hasAttributes ? "\0\x01" : ""}SET @previous_insert = LAST_INSERT_ID()`);
  return Buffer.concat([Buffer.from([body.length, 0, 0, 0]), body]);
}

/**
 * Stands between MySQL or MariaDB and its clients and numbers their sessions itself, as ProxySQL and MaxScale do: hence
 * nothing is set in sessions. Returns its URL.
 */
export async function startPooler(
  { url, host, port }: Pick<Database, "url" | "host" | "port">,
  { splits = false, repeats, hasStaleInsertId = false, replacesReply }: PoolerOptions = {},
): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const behind = connect(port, host);
    behind.once("data", (greeting: Buffer) => {
      // After the protocol, one byte, and the version, which ends with a zero.
      greeting.writeUInt32LE(4_000_000_000, greeting.indexOf(0, greetingHeader) + 1);
      client.write(greeting);
      behind.on("data", (reply: Buffer) => {
        if (unanswered === undefined) client.write(replacement ?? reply);
        else behind.write(unanswered);
        unanswered = undefined;
      });
    });
    let unanswered: Buffer | undefined;
    let replacement: Buffer | undefined;
    let hasSet = false;
    let hasAttributes = false;
    // By the numbers that the server gives them.
    const prepared = [""];
    client.on("data", (request: Buffer) => {
      const text = request.toString("latin1", 5);
      const sql = request[4] === executes ? (prepared[request.readUInt32LE(5)] ?? "") : text;
      hasSet ||= splits && sql.startsWith("SET STATEMENT");
      if (hasSet && sql.startsWith("SELECT")) return void client.write(lockedToGroup);
      if (request[4] === prepares) prepared.push(text);
      if (request[4] === queries) hasAttributes = request[5] === 0;
      const isStatement = request[3] === 0 && (request[4] === queries || request[4] === executes);
      if (isStatement && repeats?.(sql)) unanswered = request;
      replacement = isStatement ? replacesReply?.(sql) : undefined;
      if (!hasStaleInsertId) return void behind.write(request);
      // The variable's name is as long as the call, so the packet keeps its size.
      const stale = Buffer.from(
        request.toString("latin1").replaceAll("LAST_INSERT_ID()", "@previous_insert"),
        "latin1",
      );
      if (isStatement) unanswered = stale;
      behind.write(isStatement ? saveInsertId(hasAttributes) : stale);
    });
    for (const [socket, other] of [
      [client, behind],
      [behind, client],
    ] as const) {
      sockets.add(socket);
      socket.on("error", () => {});
      socket.on("close", () => other.destroy());
    }
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const through = new URL(url);
  through.host = `127.0.0.1:${(server.address() as { readonly port: number }).port}`;
  return through.href;
}
