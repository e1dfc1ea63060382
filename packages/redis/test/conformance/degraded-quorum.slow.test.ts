import { conformance, portion, spawnHolder } from "@dlock/conformance";
import { redisQuorum } from "@dlock/redis";
import { startRedisQuorum } from "@dlock/testbed";
import { afterAll, describe, test } from "vitest";
import { quorumHarness, residueOf } from "./harness.js";

const distanceMs = 30;

describe.each([
  ["dead", portion(1, 3)],
  ["distant", portion(3, 3)],
] as const)("on a quorum of three servers, one of which is %s", async (fault, chosen) => {
  const group = await startRedisQuorum(3);
  const distant = await group.nodes[2]!.link();
  distant.delay(distanceMs);
  afterAll(async () => {
    await distant.close();
    await group.stop();
  });
  if (fault === "dead") await group.nodes[2]!.server.kill();
  const live = fault === "dead" ? group.nodes.slice(0, 2) : group.nodes;
  const url =
    fault === "dead" ? group.url : urlOf([...group.nodes.slice(0, 2), { host: "127.0.0.1", port: distant.port }]);

  conformance(
    test.concurrent,
    {
      ...quorumHarness,
      name: `quorum-${fault}`,
      open: async () => peerOf(url),
      async openLinked() {
        const links = await group.link();
        if (fault === "distant") links.each[2]!.delay(distanceMs);
        const { provider } = peerOf(urlOf(links.addresses));
        const close = async () => {
          await provider.close?.();
          await links.close();
        };
        return { provider, link: links, close };
      },
      spawn: () => spawnHolder(new URL("../child/quorum-peer.mjs", import.meta.url), url),
      residue: () => residueOf(live.map(({ client }) => client)),
      server: {
        restart: async (options) => void (await Promise.all(live.map(({ server }) => server.restart(options)))),
        pause: async () => {
          await Promise.all(live.map(({ server }) => server.pause()));
          return async () => void (await Promise.all(live.map(({ server }) => server.resume())));
        },
      },
    },
    // The other file on quorums runs the tests that slow down single members of a healthy one.
    (id) => !id.startsWith("quorum/") && chosen(id),
  );
});

function urlOf(addresses: readonly { readonly host: string; readonly port: number }[]): string {
  return `redis+quorum://${addresses.map(({ host, port }) => `${host}:${port}`).join(",")}`;
}

function peerOf(url: string) {
  const provider = redisQuorum({ url });
  return { provider, close: async () => provider.close?.() };
}
