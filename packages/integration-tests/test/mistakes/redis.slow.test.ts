import {
  CertificateAuthority,
  isSelected,
  redisTls,
  startRedis,
  startRedisCluster,
  startRedisSentinel,
} from "@dlock/testbed";
import { afterAll, describe } from "vitest";
import { type Mistake, testMistakes, webServer } from "./mistake.js";

describe.runIf(isSelected("redis"))("redis", async () => {
  const authority = await CertificateAuthority.create();
  const tls = redisTls(authority.ca, await authority.issue());
  const [redis, cluster, watched] = await Promise.all([
    startRedis(tls.config, tls.extras),
    startRedisCluster(1),
    startRedisSentinel(),
  ]);
  afterAll(() => Promise.all([redis.stop(), cluster.stop(), watched.stop()]));
  const grant = (user: string, ...permissions: readonly string[]) =>
    redis.client.acl("SETUSER", user, "on", ">pw", "~*", "&*", "+@all", ...permissions);
  await grant("app");
  await grant("locked-out", "off");
  await grant("in-one-database", "-select");
  await grant("without-scripts", "-eval", "-evalsha");
  await grant("without-writes", "-@write", "+eval", "+evalsha");
  await grant("of-another-app", "resetkeys", "~other:*");

  const at = (port: number) => `127.0.0.1:${port}`;
  const server = at(redis.port);
  const node = at(cluster.nodes[0]?.port ?? 0);
  const sentinel = at(watched.sentinel.port);
  const web = await webServer();

  const mistakes: readonly Mistake[] = [
    ["nobody listens", "redis://127.0.0.1:1", "passing"],
    ["a wrong password", `redis://app:no@${server}`, "config"],
    ["an unknown user", `redis://who:pw@${server}`, "config"],
    ["a user who is switched off", `redis://locked-out:pw@${server}`, "config"],
    ["a database that is not there", `redis://${server}/99`, "config"],
    ["a database that the user may not select", `redis://in-one-database:pw@${server}/3`, "config"],
    ["a user without scripts", `redis://without-scripts:pw@${server}`, "final"],
    ["a user who may not write", `redis://without-writes:pw@${server}`, "final"],
    ["a user with other keys", `redis://of-another-app:pw@${server}`, "final"],
    ["TLS to a port without", `rediss://${server}`, "config"],
    ["no TLS to a port with", `redis://${at(redis.peerPort)}`, "config"],
    ["an authority that nobody named", `rediss://${at(redis.peerPort)}`, "config"],
    ["redis: to a node of a cluster", `redis://${node}`, "config"],
    ["redis: with a database, to a node of a cluster", `redis://${node}/3`, "config"],
    ["redis: to a sentinel", `redis://${sentinel}`, "config"],
    ["redis+cluster: to a single server", `redis+cluster://${server}`, "config"],
    ["redis+cluster: to a sentinel", `redis+cluster://${sentinel}`, "config"],
    ["redis+sentinel: to a server", `redis+sentinel://${server}/dlock`, "config"],
    ["redis+sentinel: with a name that nobody knows", `redis+sentinel://${sentinel}/other`, "config"],
    [
      "a password that Sentinel itself does not take",
      { url: `redis+sentinel://${sentinel}/dlock`, sentinelUsername: "guest", sentinelPassword: "no" },
      "config",
    ],
    ["redis: to a replica", `redis://${at(watched.replica.port)}`, "passing"],
    ["redis: to a web server", `redis://${web}`, "config"],
    ["redis+cluster: to a web server", `redis+cluster://${web}`, "config"],
    ["redis+sentinel: to a web server", `redis+sentinel://${web}/dlock`, "config"],
    ["rediss: to a web server", `rediss://${web}`, "config"],
    ["a quorum with a wrong password", `redis+quorum://app:no@${server},${node},${sentinel}`, "final"],
    ["a password with a / in it", `redis://me:p@ss/word@${server}`, "config"],
    ["two hosts in a URL that takes one", `redis://${server},${node}`, "config"],
    ["an unknown option", `redis://${server}?timeout=3`, "config"],
  ];
  testMistakes(mistakes);
});
