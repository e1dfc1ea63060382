import { conformance, type Harness, portion, spawnHolder } from "@dlock/conformance";
import { isSelected, startZooKeeperEnsemble } from "@dlock/testbed";
import type { ZooKeeperOptions } from "@dlock/zookeeper";
import { afterAll, describe, test } from "vitest";
import {
  common,
  harnessOf,
  longSession,
  peerOf,
  reaping,
  residueIn,
  sessionTimeout,
  slowLinkTest,
  tickTime,
} from "../harness.js";

describe.runIf(isSelected("zookeeper"))("on an ensemble of three", async () => {
  // A two-second stall on a busy machine must not trigger an election during unrelated tests.
  const ensemble = await startZooKeeperEnsemble(3, { ...reaping, syncLimit: "100" });
  afterAll(() => ensemble.stop());

  const openLinked = async (options?: ZooKeeperOptions) => {
    const link = await ensemble.link();
    const peer = peerOf(`zookeeper://${link.addresses.map(({ port }) => `127.0.0.1:${port}`).join(",")}`, options);
    return {
      ...peer,
      link,
      close: async () => {
        await peer.close();
        await link.close();
      },
    };
  };
  const harness: Harness = {
    ...common,
    name: "zookeeper-ensemble",
    open: async () => peerOf(ensemble.url),
    openLinked,
    spawn: () =>
      spawnHolder(
        new URL("../child/peer.mjs", import.meta.url),
        ensemble.url,
        String(sessionTimeout),
        String(tickTime),
      ),
    residue: async () => residueIn(await (await ensemble.leader()).tree.paths()),
  };

  const slow = (id: string) => id === "loss/slow-answer";
  const isWanted = portion(1, 3);
  conformance(test.concurrent, harness, (id) => !slow(id) && id !== slowLinkTest && isWanted(id));
  const withLongSession = { ...harness, openLinked: () => openLinked(longSession) };
  conformance(test.concurrent, withLongSession, (id) => id === slowLinkTest && isWanted(id));
  const [node] = ensemble.nodes;
  // In this test, replies take 60% of the session timeout. A client that knows several servers would fail over long
  // before that.
  if (node) {
    describe("of which the client knows one", () =>
      conformance(test.concurrent, { ...harness, ...harnessOf(node) }, slow));
  }

  // Run this apart from the other tests, some of which allow less time than an election takes.
  describe("whose leader dies", () =>
    conformance(
      test.concurrent,
      {
        ...harness,
        server: {
          failover: async () => {
            const leader = await ensemble.leader();
            await leader.server.kill();
            await ensemble.settle(ensemble.nodes.filter((one) => one !== leader));
          },
        },
      },
      (id) => id === "guarantees/failover",
    ));
});
