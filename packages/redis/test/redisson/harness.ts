import { type Harness, type Link, spawnHolder } from "@dlock/conformance";
import { redisProvider } from "@dlock/redis";
import { guarantees, residueOf } from "../conformance/harness.js";

type Where = Parameters<typeof redisProvider>[0];

interface Servers {
  readonly url: string;
  readonly clients: Parameters<typeof residueOf>[0];
  /** Opens a link, and returns the settings to connect through it. */
  readonly link: () => Promise<{ readonly link: Link & { close(): Promise<void> }; readonly where: Where }>;
}

export function redissonHarness(
  layout: "redisson" | "redisson-fenced",
  driver: "ioredis" | "node-redis",
  { url, clients, link }: Servers,
): Harness {
  return {
    name: `${layout}-${driver}`,
    guarantees: {
      ...guarantees,
      fencing: layout === "redisson" ? guarantees.fencing : "best-effort",
      order: "none",
      modes: ["exclusive"],
    },
    offers: ["inspect", "list", "forceRelease", "revoke", "evict", "raise", "missingAtRelease"],
    timing: { ttl: 500, slack: 500, idle: 0 },
    open: async () => {
      const provider = redisProvider({ url, driver }, { layout });
      // Connecting to three nodes takes longer than some conformance tests allow for a first call.
      await provider.connect();
      return { provider, close: () => provider.close() };
    },
    openLinked: async () => {
      const { link: opened, where } = await link();
      const provider = redisProvider(where, { layout });
      return { provider, link: opened, close: () => provider.close().then(() => opened.close()) };
    },
    spawn: () => spawnHolder(new URL("../child/redisson-peer.mjs", import.meta.url), `${url}?layout=${layout}`),
    // Redisson keeps the counter of every fenced lock forever.
    residue: async () => (await residueOf(clients)).filter((key) => !key.startsWith("redisson_lock_token:")),
  };
}
