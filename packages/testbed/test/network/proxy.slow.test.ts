import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { Stopwatch } from "@dlock/conformance";
import { Proxy } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

/** A client that shows the bytes that it received. */
class Client {
  received = "";
  receivedAt = 0;
  closed = false;
  readonly socket: Socket;

  constructor(port: number) {
    this.socket = connect(port, "127.0.0.1");
    this.socket.setEncoding("utf8");
    this.socket.on("data", (text) => {
      this.received += String(text);
      this.receivedAt = performance.now();
    });
    this.socket.on("error", () => {}).on("close", () => (this.closed = true));
  }
}

describe("a proxy", () => {
  let server: Server;
  let proxy: Proxy;
  let serverReceived: string;
  let serverReceivedAt: number;
  let ended: number;
  let clients: Client[];
  let sockets: Socket[];

  beforeEach(async () => {
    [serverReceived, serverReceivedAt, ended, clients, sockets] = ["", 0, 0, [], []];
    server = createServer((socket) => {
      sockets.push(socket);
      socket.on("data", (data) => {
        serverReceived += String(data);
        serverReceivedAt = performance.now();
        socket.write(`<${String(data)}>`);
      });
      socket.on("end", () => ended++).on("error", () => {});
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    proxy = await Proxy.start((server.address() as AddressInfo).port);
  });

  afterEach(async () => {
    for (const { socket } of clients) socket.destroy();
    await proxy.close();
    server.close();
  });

  async function client(): Promise<Client> {
    const one = new Client(proxy.port);
    clients.push(one);
    await once(one.socket, "connect");
    return one;
  }

  const shows = (text: string, one: Client) => expect.poll(() => one.received, { interval: 5 }).toBe(text);

  it("forwards data and the end of the stream in both directions", async () => {
    const one = await client();
    one.socket.write("a");
    await shows("<a>", one);
    one.socket.end("b");
    await shows("<a><b>", one);
    await expect.poll(() => [ended, one.closed]).toEqual([1, true]);
  });

  it("passes nothing on a forgotten connection, not even its end, and serves new connections", async () => {
    const old = await client();
    old.socket.write("a");
    await shows("<a>", old);
    proxy.forgetConnections();
    old.socket.write("b");
    sockets[0]?.end("bye");
    await expect.poll(() => proxy.touched).toBeGreaterThanOrEqual(3);
    const fresh = await client();
    fresh.socket.write("c");
    await shows("<c>", fresh);
    expect([serverReceived, old.received, old.closed]).toEqual(["ac", "<a>", false]);
    proxy.heal();
    await expect.poll(() => [old.closed, fresh.closed]).toEqual([true, false]);
  });

  it("closes a connection if the upstream port is closed", async () => {
    const lost = await Proxy.start(1);
    const one = new Client(lost.port);
    await expect.poll(() => one.closed).toBe(true);
    await lost.close();
  });

  it("does not reveal a closed upstream port while replies are frozen", async () => {
    const lost = await Proxy.start(1);
    lost.freeze("replies");
    const one = new Client(lost.port);
    await sleep(100);
    expect(one.closed).toBe(false);
    lost.heal();
    await expect.poll(() => one.closed).toBe(true);
    await lost.close();
  });

  it("freezes: data is held back silently and new connections hang until heal delivers everything", async () => {
    const [one, leaving] = [await client(), await client()];
    one.socket.write("a");
    await shows("<a>", one);
    proxy.freeze();
    one.socket.write("b");
    leaving.socket.end("c");
    leaving.socket.destroy();
    const late = await client();
    late.socket.write("d");
    await expect.poll(() => proxy.connections).toBe(3);
    await sleep(100);
    expect(sockets).toHaveLength(2);
    expect([serverReceived, ended, one.received, one.closed, late.closed, proxy.connections]).toEqual([
      "a",
      0,
      "<a>",
      false,
      false,
      3,
    ]);
    proxy.heal();
    await shows("<a><b>", one);
    await shows("<d>", late);
    await expect.poll(() => serverReceived.split("").toSorted().join("")).toBe("abcd");
  });

  it("delivers at heal what was sent before the sender died", async () => {
    const dying = await client();
    dying.socket.write("a");
    await shows("<a>", dying);
    proxy.freeze();
    dying.socket.write("b");
    await sleep(50);
    dying.socket.resetAndDestroy();
    await sleep(50);
    expect([serverReceived, proxy.connections]).toEqual(["a", 1]);
    proxy.heal();
    await expect.poll(() => serverReceived).toBe("ab");
    await expect.poll(() => proxy.connections).toBe(0);
  });

  it("freezes one direction only", async () => {
    const one = await client();
    proxy.freeze("replies");
    one.socket.write("a");
    await expect.poll(() => serverReceived).toBe("a");
    await sleep(50);
    expect(one.received).toBe("");
    proxy.heal();
    await shows("<a>", one);
    proxy.freeze("requests");
    one.socket.write("b");
    await sleep(50);
    expect(serverReceived).toBe("a");
  });

  it("does not reveal that the server is gone while frozen", async () => {
    const one = await client();
    one.socket.write("a");
    await shows("<a>", one);
    proxy.freeze();
    for (const socket of sockets) socket.resetAndDestroy();
    await sleep(50);
    expect(one.closed).toBe(false);
    proxy.heal();
    await expect.poll(() => one.closed).toBe(true);
  });

  it("cuts: connections break and new ones are refused until heal", async () => {
    const one = await client();
    one.socket.write("a");
    await shows("<a>", one);
    proxy.cut();
    await expect.poll(() => one.closed).toBe(true);
    const refused = new Client(proxy.port);
    await expect(once(refused.socket, "connect")).rejects.toThrow("ECONNREFUSED");
    proxy.heal();
    const again = await client();
    again.socket.write("b");
    await shows("<b>", again);
  });

  it("delays each direction, keeps the order, and does not accumulate delays", async () => {
    const one = await client();
    proxy.delay(100);
    const [since, watch] = [performance.now(), new Stopwatch()];
    for (const letter of "abcdefgh") {
      one.socket.write(letter);
      await sleep(10);
    }
    await expect.poll(() => one.received.replaceAll(/[<>]/g, ""), { interval: 2 }).toBe("abcdefgh");
    expect(performance.now() - since).toBeGreaterThan(250);
    expect(await watch.elapsed()).toBeLessThan(900);
    proxy.heal();
    proxy.delay(100, "replies");
    const again = new Stopwatch();
    one.socket.write("!");
    await expect.poll(() => serverReceived.endsWith("!"), { interval: 2 }).toBe(true);
    expect(await again.elapsed()).toBeLessThan(95);
    await expect.poll(() => one.received.endsWith("<!>"), { interval: 2 }).toBe(true);
    expect(one.receivedAt - serverReceivedAt).toBeGreaterThan(95);
  });

  it("drops replies: requests arrive, and a connection that missed something breaks at heal", async () => {
    const [one, idle] = [await client(), await client()];
    proxy.dropReplies();
    one.socket.write("a");
    await expect.poll(() => serverReceived).toBe("a");
    await sleep(50);
    expect([one.received, one.closed]).toEqual(["", false]);
    proxy.heal();
    await expect.poll(() => one.closed).toBe(true);
    idle.socket.write("b");
    await shows("<b>", idle);
  });

  it("truncates the next reply of every connection, and only those", async () => {
    const [one, other] = [await client(), await client()];
    proxy.truncate();
    one.socket.write("abcd");
    await expect.poll(() => one.closed).toBe(true);
    expect(one.received).toBe("<ab");
    const again = await client();
    again.socket.write("e");
    await shows("<e>", again);
    other.socket.write("f");
    await expect.poll(() => other.closed).toBe(true);
    expect(other.received).toBe("<f");
  });

  it("retries a refused connection until connectTimeout, and buffers the client's data meanwhile", async () => {
    const { port } = server.address() as AddressInfo;
    const patient = await Proxy.start(port, "127.0.0.1", { connectTimeout: 20_000 });
    server.close();
    const one = new Client(patient.port);
    clients.push(one);
    one.socket.write("a");
    await sleep(100);
    expect(one.closed).toBe(false);
    server.listen(port, "127.0.0.1");
    await shows("<a>", one);
    await patient.close();
    const impatient = await Proxy.start(1, "127.0.0.1", { connectTimeout: 100 });
    const other = new Client(impatient.port);
    await expect.poll(() => other.closed).toBe(true);
    await impatient.close();
  });

  it.each([
    ["freezes", () => proxy.freeze()],
    ["freezes replies", () => proxy.freeze("replies")],
    ["cuts", () => proxy.cut()],
    ["delays", () => proxy.delay(1)],
    ["drops replies", () => proxy.dropReplies()],
    ["forgets connections", () => proxy.forgetConnections()],
    ["truncates", () => proxy.truncate()],
  ])("counts only the affected traffic when it %s", async (_, disturb) => {
    const one = await client();
    one.socket.write("a");
    await shows("<a>", one);
    expect(proxy.touched).toBe(0);
    disturb();
    one.socket.write("b");
    await expect.poll(() => proxy.touched).toBeGreaterThan(0);
    proxy.heal();
  });

  it("counts nothing for an idle link, but counts a client that connects while it is frozen", async () => {
    proxy.freeze();
    expect(proxy.touched).toBe(0);
    clients.push(new Client(proxy.port));
    await expect.poll(() => proxy.touched).toBe(1);
  });

  it("can rewrite the first chunk that a client sends, and no later one", async () => {
    const rewriteGreeting = (first: Uint8Array) => Buffer.from(String(first).toUpperCase());
    const greeting = await Proxy.start((server.address() as AddressInfo).port, "127.0.0.1", { rewriteGreeting });
    const one = new Client(greeting.port);
    clients.push(one);
    one.socket.write("a");
    await shows("<A>", one);
    one.socket.write("b");
    await shows("<A><b>", one);
    await greeting.close();
  });
});
