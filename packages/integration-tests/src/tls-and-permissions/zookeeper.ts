import { randomUUID } from "node:crypto";
import { createLocks } from "@dlock/core";
import { type Certificate, startZooKeeper, zookeeperTls } from "@dlock/testbed";
import { casesOf, type Certificates, type Servers } from "./case.js";
import { as } from "./url.js";

const digestOnly = { "enforce.auth.enabled": "true", "enforce.auth.schemes": "digest" };

/**
 * Starts servers that require a login: with a valid certificate, requiring a client certificate, and with an expired
 * one.
 */
export async function startZooKeeperRow(certificates: Certificates): Promise<Servers> {
  const { authority, valid, expired } = certificates;
  const start = async (certificate: Certificate, demandsCertificate = false) => {
    const tls = await zookeeperTls({ certificate, ca: authority.ca, demandsCertificate });
    const server = await startZooKeeper({ ...tls.config, ...digestOnly }, tls);
    return { server, url: tls.url };
  };
  const all = await Promise.all([start(valid), start(valid, true), start(expired)]);
  const [secure, mutualTls, outdated] = all;
  const password = randomUUID();
  const asked = (url: string): string => `${as(`app:${password}`, url)}/locks?tls=true`;
  // Hold a lock while the servers run, because unused nodes are removed after a while.
  const creator = await createLocks({
    url: `${as(`app:${password}`, secure.url)}/private`,
    tls: { ca: authority.ca },
    acl: "creator",
  });
  await creator.acquire("access");
  const cases = casesOf(
    {
      secure: asked(secure.url),
      mutualTls: asked(mutualTls.url),
      expired: asked(outdated.url),
      plain: asked(secure.server.url),
      inClear: `${as(`app:${password}`, secure.url)}/locks`,
      anonymous: `${secure.url}/locks?tls=true`,
      unprivileged: `${as(`guest:${password}`, secure.url)}/private?tls=true`,
    },
    certificates,
    { acl: "creator" },
  );
  const stop = async (): Promise<void> => {
    await creator.close();
    await Promise.all(all.map(({ server }) => server.stop()));
  };
  return { backends: [{ name: "zookeeper", cases }], stop };
}
