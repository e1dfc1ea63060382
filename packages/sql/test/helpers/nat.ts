import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { Database } from "@dlock/testbed";
import { onTestFinished } from "vitest";

export interface Nat {
  readonly url: string;
  /** Discards the traffic of the open connections, or of those that sent `request`, without telling the client. */
  readonly forget: (request?: RegExp) => void;
  /** Counts the open connections, or those that sent `request`. */
  readonly countOpen: (request?: RegExp) => number;
}

/** Starts a proxy that can forget connections while new ones keep working. It is closed after the test. */
export async function startNat(database: Database): Promise<Nat> {
  const routes: { readonly client: Socket; readonly server: Socket; sent: string }[] = [];
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ port: database.port, host: database.host, noDelay: true }).on("error", () => {});
    const route = { client, server, sent: "" };
    routes.push(route);
    client.on("error", () => {}).on("data", (data) => (route.sent += String(data)));
    client.pipe(server).pipe(client);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    for (const socket of routes.flatMap(({ client, server }) => [client, server])) socket.destroy();
    proxy.close();
  });
  const url = new URL(database.url);
  url.host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const forget = (request = /^/) => {
    for (const { client, server } of routes.filter(({ sent }) => request.test(sent))) {
      server.unpipe().resume();
      client.unpipe().resume();
    }
  };
  const countOpen = (request = /^/) =>
    routes.filter(({ client, sent }) => !client.destroyed && request.test(sent)).length;
  return { url: url.href, forget, countOpen };
}
