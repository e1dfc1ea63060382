import { createServer, type Socket } from "node:net";
import { syncBuiltinESMExports } from "node:module";
import dns from "node:dns/promises";
import { isSelected, startZooKeeper } from "@dlock/testbed";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ServerAddresses } from "../../src/client/transport/server-addresses.js";
import { opener } from "./open-session.js";

const open = opener((close) => onTestFinished(close));

/** Makes the host name resolve to these addresses. */
function resolveTo(...addresses: readonly string[]): void {
  const found = addresses.map((address) => ({ address, family: 4 }));
  const lookup = vi.spyOn(dns, "lookup").mockImplementation((async () => found) as unknown as typeof dns.lookup);
  syncBuiltinESMExports();
  onTestFinished(() => {
    lookup.mockRestore();
    syncBuiltinESMExports();
  });
}

describe("a name with several addresses", () => {
  test("all addresses of a name are used, in an order that spreads clients", async () => {
    resolveTo("192.0.2.1", "192.0.2.2", "192.0.2.3");
    const firsts = new Set<string | undefined>();
    for (let n = 0; n < 100; n++) {
      const addresses = await new ServerAddresses([{ host: "zk.example", port: 1 }]).nextRound();
      expect(new Set(addresses.map(({ address }) => address))).toEqual(
        new Set(["192.0.2.1", "192.0.2.2", "192.0.2.3"]),
      );
      expect(addresses).toHaveLength(3);
      firsts.add(addresses[0]?.address);
    }
    expect(firsts.size).toBe(3);
  });

  test("an unknown host name is left for the connection to report", async () => {
    vi.spyOn(dns, "lookup").mockRejectedValue(new Error("ENOTFOUND"));
    syncBuiltinESMExports();
    onTestFinished(() => {
      vi.restoreAllMocks();
      syncBuiltinESMExports();
    });
    expect(await new ServerAddresses([{ host: "zk.example", port: 1 }]).nextRound()).toEqual([
      { host: "zk.example", port: 1 },
    ]);
  });

  // Only Linux has more than one loopback address by default.
  test.runIf(isSelected("zookeeper") && process.platform === "linux")(
    "a session finds the working address of a host name whose other addresses hang or refuse",
    async () => {
      const zookeeper = await startZooKeeper();
      onTestFinished(() => zookeeper.stop());
      const sockets: Socket[] = [];
      const silent = createServer((socket) => void sockets.push(socket.on("error", () => {})));
      await new Promise<void>((resolve) => silent.listen(zookeeper.port, "127.0.0.2", resolve));
      onTestFinished(() => {
        silent.close();
        for (const socket of sockets) socket.destroy();
      });
      resolveTo("127.0.0.2", "127.0.0.3", "127.0.0.1");
      // With equal ranks, the shuffle keeps this order, so the working address comes last.
      const random = vi.spyOn(Math, "random").mockReturnValue(0.5);
      onTestFinished(() => random.mockRestore());
      const session = await open(0, { servers: [{ host: "zk.example", port: zookeeper.port }] }, 8_000);
      expect(session.isConnected).toBe(true);
      // The test proves nothing without this.
      expect(sockets.length).toBeGreaterThan(0);
    },
  );
});
