import { createRequire } from "node:module";
import { createLocks } from "@dlock/core";
import { fuzzSeed } from "@dlock/testbed";
import { Random } from "@dlock/testbed/random";
import { describe, expect, test } from "vitest";
import { parseUrl as parseMongodbUrl } from "../../../mongodb/src/config/url.js";
import { parseDeployment } from "../../../redis/src/config/server-url.js";
import { parseUrl as parseSqlUrl } from "../../../sql/src/config/url.js";
import { mysqlSettings } from "../../../sql/src/families/mysql/driver/url-settings.js";
import { postgresSettings } from "../../../sql/src/families/postgres/driver/url-settings.js";
import { parseUrl as parseZookeeperUrl } from "../../../zookeeper/src/config/url.js";
import { forbidConnections, marker, mutate, parsed } from "./properties.js";

const { MongoClient } = createRequire(new URL("../../../mongodb/", import.meta.url))("mongodb") as {
  MongoClient: new (url: string) => { readonly options: { readonly tls: boolean } };
};

interface Backend {
  readonly scheme: string;
  /** What follows the credentials, without a query. */
  readonly address: string;
  readonly parameters: readonly string[];
  readonly ignored: readonly string[];
  readonly switches: readonly string[];
  /** Returns something truthy if the settings for the URL have TLS. */
  readonly tlsOf: (url: string) => unknown;
}

const sqlTls = (settingsOf: typeof postgresSettings) => async (url: string) => {
  const settings = await settingsOf({ url: (parseSqlUrl(url.trim()) as { url: string }).url })();
  return (settings as { ssl?: unknown }).ssl;
};
const redis = {
  parameters: ["namespace=shop", "replicas=1", "replicaTimeout=1s"],
  ignored: ["family=0"],
  switches: ["tls=true"],
  tlsOf: (url: string) => parseDeployment({ url }).address.tls,
};
const backends: readonly Backend[] = [
  { ...redis, scheme: "redis", address: "127.0.0.1:1/2" },
  { ...redis, scheme: "redis+sentinel", address: "127.0.0.1:1,127.0.0.1:2/main" },
  { ...redis, scheme: "redis+cluster", address: "127.0.0.1:1,[::1]:2" },
  {
    scheme: "postgres",
    address: "127.0.0.1:1/shop",
    parameters: ["application_name=shop", "schema=shop", "options=-c%20role%3Dapp", "connect_timeout=5"],
    ignored: ["connection_limit=5", "pgbouncer=true"],
    switches: ["sslmode=require", "sslmode=no-verify", "ssl=true", "sslaccept=strict"],
    tlsOf: sqlTls(postgresSettings),
  },
  {
    scheme: "mysql",
    address: "127.0.0.1:1/shop",
    parameters: ["table=locks", "strategy=advisory"],
    ignored: ["charset=utf8mb4", "connect_timeout=5"],
    switches: ["ssl=true", "ssl-mode=REQUIRED", "sslmode=require", "sslaccept=strict"],
    tlsOf: sqlTls(mysqlSettings),
  },
  {
    scheme: "mongodb",
    address: "127.0.0.1:1,127.0.0.1:2/shop",
    parameters: ["appName=shop", "collection=locks", "replicaSet=rs0", "authSource=admin"],
    ignored: [],
    switches: ["tls=true", "ssl=true"],
    tlsOf: (url) => new MongoClient(parseMongodbUrl({ url }).driverUrl).options.tls,
  },
  {
    scheme: "zookeeper",
    address: "127.0.0.1:1,127.0.0.1:2/shop/locks",
    parameters: ["sessionTimeout=30s", "tickTime=2000"],
    ignored: [],
    switches: ["tls=true"],
    tlsOf: (url) => parseZookeeperUrl({ url }).address.tls,
  },
];

const rounds = 300;
const separators = ["?", "&", ";", "#", ",", " ", "/", "&amp;", "??", "&&"];

async function isAccepted(url: string): Promise<boolean> {
  const locks = await parsed(url, () => createLocks(url, { on: { warning() {} } }));
  await locks?.close();
  return locks !== undefined;
}

forbidConnections();

describe.each(backends)(`a URL of $scheme (seed ${fuzzSeed})`, (backend) => {
  const { scheme, address, parameters, ignored, switches, tlsOf } = backend;
  const start = `${scheme}://app:${marker}@`;

  function validRest(random: Random): string {
    const query = [...parameters, ...ignored].filter(() => random.chance(0.3)).join("&");
    return query === "" ? address : `${address}?${query}`;
  }

  test("is accepted before it is mutated, and has TLS only if it asks for it", async () => {
    const url = `${start}${address}?${[...parameters, ...ignored].join("&")}`;
    expect([await isAccepted(url), Boolean(await tlsOf(url))]).toEqual([true, false]);
    for (const option of switches) {
      expect(await isAccepted(`${url}&${option}`), option).toBe(true);
      expect(await tlsOf(`${url}&${option}`), option).toBeTruthy();
    }
  });

  test("gives a provider or a LockError without the password, however it is damaged", async () => {
    const random = new Random(fuzzSeed);
    for (let round = 0; round < rounds; round++) {
      await isAccepted(`${start}${mutate(random, validRest(random))}`);
      await isAccepted(`${mutate(random, scheme)}://app:${marker}@${validRest(random)}`);
    }
  });

  test("shows no part of a password whose punctuation was not encoded", async () => {
    const random = new Random(fuzzSeed);
    for (let round = 0; round < rounds; round++) {
      const parts = Array.from({ length: 1 + random.below(3) }, () => random.pick(Array.from("@@?#/:&=;,% ")) + marker);
      await isAccepted(`${scheme}://app:${marker}${parts.join("")}@${validRest(random)}`);
    }
  });

  test("is refused or has TLS if it asks for TLS after any separator", async () => {
    const random = new Random(fuzzSeed);
    for (let round = 0; round < rounds; round++) {
      const rest = random.chance(0.5) ? validRest(random) : mutate(random, validRest(random));
      const url = `${start}${rest}${random.pick(separators)}${random.pick(switches)}`;
      if (await isAccepted(url)) expect(await tlsOf(url), url).toBeTruthy();
    }
  });

  test.each(ignored)("is refused if %s swallows a request for TLS, but not for another option", async (parameter) => {
    for (const separator of ["%26", String.raw`\u0026`, "%3F", "%2526", ""]) {
      const url = `${start}${address}?${parameter}${separator}`;
      for (const option of switches) expect(await isAccepted(url + option), url + option).toBe(false);
      for (const option of ["pool_timeout=5", "ssl=false"]) expect(await isAccepted(url + option), url).toBe(true);
    }
  });
});

test(`a damaged URL of a quorum or of SQLite gives a value or a LockError (seed ${fuzzSeed})`, async () => {
  const random = new Random(fuzzSeed);
  for (let round = 0; round < rounds; round++) {
    await isAccepted(
      `redis+quorum://app:${marker}@${mutate(random, "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3/1?tls=true")}`,
    );
    const file = `sqlite:${mutate(random, "///var/lib/locks.db?table=locks")}`;
    await parsed(file, () => parseSqlUrl(file));
  }
});
