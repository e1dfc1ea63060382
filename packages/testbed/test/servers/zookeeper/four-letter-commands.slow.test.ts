import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { sendCommand } from "../../../src/servers/zookeeper/four-letter-commands.js";

test("the reply of a starting server is accepted, although it leaves the connection open", async () => {
  const answer = "This ZooKeeper instance is not currently serving requests\n";
  const server = createServer(
    (socket) =>
      void socket
        .on("error", () => {})
        .resume()
        .write(answer),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  expect(await sendCommand("srvr", (server.address() as AddressInfo).port)).toBe(answer);
});
