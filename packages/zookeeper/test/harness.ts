import type { Alias, Harness } from "@dlock/conformance";
import type { Guarantees } from "@dlock/core";
import type { ZooKeeper } from "@dlock/testbed";
import { zookeeperProvider, type ZooKeeperOptions } from "@dlock/zookeeper";

export const guarantees: Guarantees = {
  exclusion: "consensus",
  failover: "keeps",
  fencing: "unless-data-and-clock-lost",
  alive: "session",
  order: "fifo",
  waiting: "push",
  modes: ["exclusive", "shared", "semaphore"],
};

/** The session timeout in the conformance tests, which is twenty of the testbed's ticks. */
export const sessionTimeout = 2_000;
/** The tick time that the testbed configures, in milliseconds. */
export const tickTime = 100;
/**
 * Reap containers at the normal rate. A missing lock node costs a second round trip, for which some tests leave no
 * time.
 */
export const reaping = { "-Dznode.container.checkIntervalMs": "60000" };

/**
 * The settings that a standalone server and an ensemble share. Servers expire a session up to a tick late, and send the
 * notification a moment after that.
 */
export const common: Pick<Harness, "guarantees" | "offers" | "timing"> = {
  guarantees,
  offers: ["inspect", "list", "forceRelease", "revoke", "evict", "raise", "downgrade", "missingAtRelease"],
  timing: { ttl: sessionTimeout, slack: 1_000, deadWaiter: sessionTimeout + 200, idle: 0 },
};

/**
 * This test's slow link uses up two thirds of a session timeout. With the usual timeout, a busy machine that stalls for
 * half a second would use up the rest, so the test gets a longer session.
 */
export const slowLinkTest = "renewal/late-answer";
export const longSession = { sessionTimeout: 3 * sessionTimeout };

/** Different URLs for the same locks. */
function aliasesOf(url: string, options?: ZooKeeperOptions): readonly Alias[] {
  const { host } = new URL(url.replace(/^\w+:/, "http:"));
  const open = (other: string, more?: ZooKeeperOptions) => async () => peerOf(other, { ...options, ...more });
  return [
    {
      title: "a chroot, and the same encoded, with a slash at its end",
      open: [open(`zookeeper://${host}/app/locks`), open(`zk://${host}/%61pp/l%6Fcks/`)],
    },
    {
      title: "a chroot, and the same with a blank behind it",
      open: [open(`zookeeper://${host}/app/locks`), open(`zookeeper://${host}/app/locks `)],
    },
    { title: "a mutex of Curator, and a read-write lock", open: [open(url), open(url, { curator: "read-write" })] },
    { title: "with a queue, and without one", open: [open(url), open(url, { order: "none" })] },
    { title: "a server, and the same by two addresses", open: [open(url), open(`zk://${host},${host}/`)] },
  ];
}

export function peerOf(url: string, options?: ZooKeeperOptions) {
  const provider = zookeeperProvider({ url }, { chroot: "/", sessionTimeout, tickTime, emit() {}, ...options });
  return { provider, close: () => provider.close() };
}

/** The parts of the harness that work without disturbing the server. */
export function harnessOf(
  zookeeper: ZooKeeper,
  options?: ZooKeeperOptions,
): Pick<Harness, "open" | "openLinked" | "residue" | "aliases"> {
  return {
    aliases: aliasesOf(zookeeper.url, options),
    open: async () => peerOf(zookeeper.url, options),
    openLinked: async () => {
      const link = await zookeeper.link();
      const peer = peerOf(link.url, options);
      return {
        ...peer,
        link,
        close: async () => {
          await peer.close();
          await link.close();
        },
      };
    },
    residue: async () => residueIn(await zookeeper.tree.paths()),
  };
}

/**
 * Lists the holders and waiters. Lock nodes are left out, because they are containers, which the server removes
 * periodically.
 */
export function residueIn(paths: readonly string[]): string[] {
  return paths.filter((path) => path.split("/").length > 2);
}
