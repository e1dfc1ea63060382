import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { promisify } from "node:util";
import { createLocks } from "@dlock/core";
import {
  addMysqlUser,
  addPostgresUser,
  CertificateAuthority,
  freePort,
  galeraConfig,
  mysqlTls,
  postgresTls,
  type RedisConfig,
  startMariadb,
  startPostgres,
  startRedis,
  startZooKeeper,
  zookeeperTls,
} from "@dlock/testbed";
import { onTestFinished } from "vitest";
import { folder, stopAfterTest } from "./dlock.js";

/** Loads a driver from the testbed's dependencies. */
const driver = createRequire(new URL("../../testbed/", import.meta.url));

const running: (() => Promise<unknown>)[] = [];
/** Stops the servers that test cases share. */
export const stopShared = () => Promise.all(running.splice(0).map((stop) => stop()));

function shared<Server extends { readonly stop: () => Promise<unknown> }>(start: () => Promise<Server>) {
  let starting: Promise<Server> | undefined;
  return () => (starting ??= start().then((server) => (running.push(() => server.stop()), server)));
}

export const authority = await CertificateAuthority.create();
export const certificate = await authority.issue();
const unique = () => `n${crypto.randomUUID().slice(0, 8)}`;

export const redis = shared(() => startRedis({ appendonly: "yes" }));
export const ownRedis = (...args: Parameters<typeof startRedis>) => stopAfterTest(startRedis(...args));

export async function redisUser(...permissions: string[]) {
  const [{ client, url }, name] = [await redis(), unique()];
  await client.call("ACL", "SETUSER", name, "on", ">secret", "~*", "&*", "+@all", ...permissions);
  return url.replace("//", `//${name}:secret@`);
}

/** A cluster of one node. */
export async function clusterNode(config: RedisConfig, hasSlots: boolean) {
  const { client, url } = await ownRedis({ "cluster-enabled": "yes", ...config });
  if (hasSlots) await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 16_383);
  return url.replace("redis:", "redis+cluster:");
}

export const announcedElsewhere = async () => ({
  "cluster-announce-ip": "127.0.0.1",
  "cluster-announce-port": String(await freePort()),
});

/** Users other than postgres need TLS and a certificate. */
export const securePostgres = shared(async () => {
  const { config, files } = postgresTls(authority, certificate, { clientCert: true });
  const server = await startPostgres(config, { files });
  return { url: await addPostgresUser(server), stop: () => server.stop() };
});

export const postgres = shared(() => startPostgres());

/** Creates a database and a role of the same name, and runs the statements with `NAME` replaced by that name. */
export async function database(...statements: string[]) {
  const [server, name] = [await postgres(), unique()];
  await server.query(`CREATE DATABASE ${name}`);
  await server.query(`CREATE ROLE ${name} LOGIN PASSWORD 'secret'`);
  const url = server.url.replace(/\/postgres$/, `/${name}`);
  const client = new (driver("pg").Client)(url);
  await client.connect();
  for (const statement of statements) await client.query(statement.replaceAll("NAME", name));
  await client.end();
  return { url, asRole: url.replace(/\/\/[^@]*@/, `//${name}:secret@`) };
}

export async function withTables(url: string) {
  await (await createLocks(url, { connect: true })).close();
}

export const mariadb = shared(() => {
  const { config, files } = mysqlTls(authority, certificate);
  return startMariadb(config, { files });
});

export const mariadbUser = async (requires: "NONE" | "SSL" | "X509") =>
  addMysqlUser(await mariadb(), requires, unique());

export async function galeraNode() {
  const config = await galeraConfig();
  return config && (await stopAfterTest(startMariadb(config))).url;
}

/** Debian has no MySQL, so a proxy rewrites the query to read another MariaDB variable that is OFF. */
export async function groupMember() {
  const { url, host, port } = await mariadb();
  const [requested, substitute] = ["'group_replication_single_primary_mode'", "'general_log'"];
  const relay = await listening((client) => {
    const server = connect(port, host).on("error", () => {});
    server.pipe(client).on("close", () => server.destroy());
    client.on("data", (data) =>
      server.write(data.toString("latin1").replace(requested, substitute.padEnd(requested.length)), "latin1"),
    );
  });
  return url.replace(`:${port}`, `:${relay}`);
}

export const zookeeper = shared(async () => {
  const secure = await zookeeperTls({ certificate, ca: authority.ca, demandsCertificate: true });
  return Object.assign(await startZooKeeper(secure.config, { files: secure.files }), { secureUrl: secure.url });
});

/** Creates a node under which any client may create children, but whose ACL no client may read. */
export async function unreadableNode(path: string) {
  const { ACL, createClient, Id, Permission } = driver("node-zookeeper-client");
  const client = createClient(new URL((await zookeeper()).url).host);
  client.connect();
  onTestFinished(() => client.close());
  await promisify(client.create.bind(client))(path, [new ACL(Permission.CREATE, new Id("world", "anyone"))]);
}

/** Starts a mock TCP server, and resolves with its port. */
export async function listening(serve: (client: Socket) => void) {
  const server = createServer((client) => serve(client.on("error", () => {}))).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Returns the path of a new file. */
export function file(name: string, content: string) {
  const path = `${folder()}/${name}`;
  writeFileSync(path, content);
  return path;
}
