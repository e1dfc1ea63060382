import { randomUUID } from "node:crypto";
import {
  type RedisTls,
  redisTls,
  startRedis,
  startRedisCluster,
  startRedisQuorum,
  startRedisSentinel,
  type StartedRedis,
} from "@dlock/testbed";
import { casesOf, type Certificates, type Servers } from "./case.js";
import { as } from "./url.js";

interface Deployment {
  readonly url: string;
  readonly secureUrl: string;
  readonly data: readonly StartedRedis[];
  readonly sentinel?: StartedRedis;
  stop(): Promise<void>;
}

const deployments: Readonly<Record<string, (tls: RedisTls) => Promise<Deployment>>> = {
  async redis({ config, extras }) {
    const redis = await startRedis(config, extras);
    const { url, secureUrl } = redis;
    return { url, secureUrl, data: [redis], stop: () => redis.stop() };
  },
  async "redis+sentinel"({ config, extras }) {
    const all = await startRedisSentinel(config, extras);
    const { url, secureUrl, primary, replica, sentinel } = all;
    return { url, secureUrl, data: [primary, replica], sentinel, stop: () => all.stop() };
  },
  async "redis+cluster"({ config, extras }) {
    const cluster = await startRedisCluster(3, config, extras);
    const { url, secureUrl, nodes: data } = cluster;
    return { url, secureUrl, data, stop: () => cluster.stop() };
  },
  async "redis+quorum"({ config, extras }) {
    const group = await startRedisQuorum(3, config, extras);
    const { url, secureUrl, nodes: data } = group;
    return { url, secureUrl, data, stop: () => group.stop() };
  },
};

export const redisDeployments: readonly string[] = Object.keys(deployments);

/**
 * Starts a deployment three times: with a valid certificate, requiring a client certificate, and with an expired one.
 */
export async function startRedisRow(name: string, certificates: Certificates): Promise<Servers> {
  const start = deployments[name];
  if (!start) throw new Error(`there is no deployment ${name}`);
  const { authority, valid, expired } = certificates;
  const password = randomUUID();
  const files = { "expired.crt": expired.cert, "expired.key": expired.key };
  const started = async (clients: boolean): Promise<Deployment> => {
    const { config, extras } = redisTls(authority.ca, valid, { clients });
    const deployment = await start({ config, extras: { files: { ...extras.files, ...files } } });
    await admit(deployment, password);
    return deployment;
  };
  const [secure, mutualTls, outdated] = await Promise.all([started(false), started(true), started(false)]);
  // Swap the certificate after startup, because the servers could not connect to each other with an expired one.
  for (const { client } of outdated.data) {
    await client.config("SET", "tls-cert-file", "expired.crt", "tls-key-file", "expired.key");
  }
  const app = `app:${password}`;
  const inClear = secure.secureUrl.replace("rediss:", "redis:").replace("?tls=true", "");
  const cases = casesOf(
    {
      secure: as(app, secure.secureUrl),
      mutualTls: as(app, mutualTls.secureUrl),
      expired: as(app, outdated.secureUrl),
      plain: as(app, `${secure.url}?tls=true`),
      inClear: as(app, inClear),
      anonymous: secure.secureUrl,
      wrongPassword: as(`app:${randomUUID()}`, secure.secureUrl),
      unprivileged: as(`guest:${password}`, secure.secureUrl),
    },
    certificates,
  );
  async function stop(): Promise<void> {
    await Promise.all([secure.stop(), mutualTls.stop(), outdated.stop()]);
  }
  return { backends: [{ name, cases }], stop };
}

/** Requires a password, and creates the users `app`, with all permissions, and `guest`, limited to other keys. */
async function admit({ data, sentinel }: Deployment, password: string): Promise<void> {
  for (const { client } of data) {
    await client.call("ACL", "SETUSER", "app", "on", `>${password}`, "~*", "&*", "+@all");
    await client.call("ACL", "SETUSER", "guest", "on", `>${password}`, "~elsewhere:*", "&*", "+@all");
    await client.config("SET", "masterauth", password);
    await client.config("SET", "requirepass", password);
  }
  await sentinel?.client.call("SENTINEL", "SET", "dlock", "auth-pass", password);
}
