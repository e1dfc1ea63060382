import { createLocks } from "@dlock/core";
import { CertificateAuthority, isSelected, startZooKeeper, startZooKeeperEnsemble, zookeeperTls } from "@dlock/testbed";
import { afterAll, describe } from "vitest";
import { testMistakes, webServer } from "./mistake.js";

describe.runIf(isSelected("zookeeper"))("zookeeper", async () => {
  const authority = await CertificateAuthority.create();
  const tls = await zookeeperTls({ certificate: await authority.issue(), ca: authority.ca });
  const strict = { "enforce.auth.enabled": "true", "enforce.auth.schemes": "digest" };
  const local = { localSessionsEnabled: "true", localSessionsUpgradingEnabled: "false" };
  const [zookeeper, demanding, crowded, ensemble, web] = await Promise.all([
    startZooKeeper(tls.config, { files: tls.files }),
    startZooKeeper(strict),
    startZooKeeper({ maxClientCnxns: "1" }),
    startZooKeeperEnsemble(3, local),
    webServer(),
  ]);
  const servers = [zookeeper, demanding, crowded, ensemble];
  afterAll(() => Promise.all(servers.map((one) => one.stop())));
  const crowd = await createLocks(`${crowded.url}/app`, { connect: true });
  afterAll(() => crowd.close());
  const server = `127.0.0.1:${zookeeper.port}`;
  testMistakes([
    ["nobody listens", "zookeeper://127.0.0.1:1/app", "passing"],
    ["no user for a server that demands one", `${demanding.url}/app`, "final"],
    ["more connections from one address than a server takes", `${crowded.url}/app`, "passing"],
    ["servers whose sessions may not have nodes", `${ensemble.nodes[0]?.url}/app`, "final"],
    ["a password without a user", `zookeeper://:pw@${server}`, "config"],
    ["TLS to a port without", `zookeeper://${server}/app?tls=true`, "config"],
    ["no TLS to a port with", `zookeeper://127.0.0.1:${tls.port}/app`, "config"],
    ["an authority that nobody named", `zookeeper://127.0.0.1:${tls.port}/app?tls=true`, "config"],
    ["a web server", `zookeeper://${web}/app`, "config"],
    ["a chroot that is no path", `zookeeper://${server}/app/../other`, "config"],
    ["a port that there cannot be", "zookeeper://127.0.0.1:99999", "config"],
    ["an unknown option", `zookeeper://${server}?timeout=3`, "config"],
    ["an unknown order", `zookeeper://${server}?order=lifo`, "config"],
    ["a time that is no number", `zookeeper://${server}?sessionTimeout=long`, "config"],
  ]);
});
