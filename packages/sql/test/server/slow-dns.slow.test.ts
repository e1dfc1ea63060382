import dns from "node:dns";
import { deadlineIn } from "@dlock/testbed/kit";
import { expect, onTestFinished, test, vi } from "vitest";
import { Connector } from "../../src/client/connector.js";
import { urlSource } from "../../src/client/server-source.js";
import { openServers } from "../helpers/server.js";

const name = "database.test";

test.each(await openServers("postgres", "mariadb", "mysql"))(
  "a slow DNS lookup does not count against the time for connecting to $name",
  async ({ database }) => {
    const { lookup } = dns;
    const stub = vi.spyOn(dns, "lookup").mockImplementation((host, ...rest: unknown[]) => {
      if (host === name) setTimeout(() => Reflect.apply(lookup, dns, [database.host, ...rest]), 2_500);
      else Reflect.apply(lookup, dns, [host, ...rest]);
    });
    onTestFinished(() => stub.mockRestore());
    const connector = new Connector(urlSource({ url: Object.assign(new URL(database.url), { hostname: name }).href }));
    onTestFinished(() => connector.close());

    const { connection } = await connector.open(deadlineIn(2_000));
    expect(await connection.queryRows("SELECT 1")).toHaveLength(1);
  },
);
