import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { StartedRedis } from "@dlock/testbed";
import { onTestFinished } from "vitest";

/** Yields the commands that a client sends. */
async function* commandsOf(socket: Socket): AsyncGenerator<string[]> {
  let [lines, rest]: [string[], string] = [[], ""];
  let [command, missing]: [string[], number] = [[], 0];
  let length: number | undefined;
  let argument: string[] = [];
  for await (const chunk of socket.setEncoding("latin1")) {
    lines = (rest + chunk).split("\r\n");
    rest = lines.pop()!;
    for (const line of lines) {
      if (missing === 0) [command, missing] = [[], Number(line.slice(1))];
      else if (length === undefined) [argument, length] = [[], Number(line.slice(1))];
      else if ((argument = [...argument, line]).join("\r\n").length === length) {
        command.push(argument.join("\r\n"));
        length = undefined;
        if (--missing === 0) yield command;
      }
    }
  }
}

function encode(reply: unknown): string {
  if (reply instanceof Error) return `-${reply.message}\r\n`;
  if (Array.isArray(reply)) return `*${reply.length}\r\n${reply.map(encode).join("")}`;
  if (Buffer.isBuffer(reply)) return `$${reply.length}\r\n${reply.toString("latin1")}\r\n`;
  return typeof reply === "number" ? `:${reply}\r\n` : "$-1\r\n";
}

/**
 * Starts a proxy that spreads keys over two servers by their last digit. Like Envoy and twemproxy, it sends a script to
 * the server of its first key, whatever the other keys are. Resolves with its URL.
 */
export async function startShardingProxy(
  servers: readonly [StartedRedis, StartedRedis],
  errorFor: (args: string[]) => string | undefined = () => undefined,
): Promise<string> {
  const clients = servers.map(({ client }) => client.duplicate({ protocol: 2 }));
  const forward = async ([name = "", ...args]: string[]): Promise<unknown> => {
    if (/^(?:hello|client|subscribe)$/i.test(name)) return new Error(`ERR unknown command '${name}'`);
    const message = errorFor(args);
    if (message !== undefined) return new Error(message);
    const key = /^eval/i.test(name) ? args[2] : args[0];
    const client = clients[Number(key?.at(-1)) % 2 || 0]!;
    return client.callBuffer(name, ...args.map((arg) => Buffer.from(arg, "latin1"))).catch((error: unknown) => error);
  };
  const serve = async (socket: Socket): Promise<void> => {
    for await (const command of commandsOf(socket)) socket.write(encode(await forward(command)), "latin1");
  };
  const proxy = createServer((socket) => void serve(socket).catch(() => socket.destroy())).listen(0, "127.0.0.1");
  onTestFinished(() => {
    proxy.close();
    for (const client of clients) client.disconnect();
  });
  await once(proxy, "listening");
  return `redis://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}
