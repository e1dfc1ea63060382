import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import * as testbed from "@dlock/testbed";
import { assertFasterThan } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";

const program = fileURLToPath(new URL("child/closing.mjs", import.meta.url));
const strategies = ["?strategy=version", "?strategy=advisory", "?strategy=for-update"];

const authority = await testbed.CertificateAuthority.create();
const certificate = await authority.issue();
const tls = { ca: authority.ca };

type SingleServer = { url: string; server: testbed.Server; stop(): Promise<void> };
type Service = SingleServer | testbed.RedisGroup | testbed.RedisSentinel | testbed.MongoDBReplicaSet;
type Backend = string | { url: string; tls: typeof tls };
interface Deployment {
  service: Service;
  backends: Backend[];
}

function membersOf(service: Service): readonly SingleServer[] {
  if ("sentinel" in service) return [service.sentinel, service.primary, service.replica];
  if ("nodes" in service) return service.nodes;
  return "members" in service ? service.members : [service];
}

function plain(start: () => Promise<Service>, suffixes = [""]) {
  return async (): Promise<Deployment> => {
    const service = await start();
    return { service, backends: suffixes.map((suffix) => service.url + suffix) };
  };
}

async function redisWithTls(): Promise<Deployment> {
  const { config, extras } = testbed.redisTls(authority.ca, certificate);
  const service = await testbed.startRedis(config, extras);
  return { service, backends: [{ url: service.secureUrl, tls }] };
}

async function postgresWithTls(): Promise<Deployment> {
  const { config, files } = testbed.postgresTls(authority, certificate);
  const service = await testbed.startPostgres(config, { files });
  return { service, backends: [{ url: await testbed.addPostgresUser(service), tls }] };
}

async function mariadbWithTls(): Promise<Deployment> {
  const { config, files } = testbed.mysqlTls(authority, certificate);
  const service = await testbed.startMariadb(config, { files });
  return { service, backends: [{ url: await testbed.addMysqlUser(service, "SSL"), tls }] };
}

async function zookeeperWithTls(): Promise<Deployment> {
  const port = await testbed.zookeeperTls({ certificate, ca: authority.ca });
  return { service: await testbed.startZooKeeper(port.config, port), backends: [{ url: `${port.url}/closing`, tls }] };
}

async function mongodbWithTls(): Promise<Deployment> {
  const folder = mkdtempSync(join(tmpdir(), "dlock-certificates-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o755);
  const [caFile, keyFile] = [join(folder, "ca.pem"), join(folder, "key.pem")];
  writeFileSync(caFile, authority.ca);
  writeFileSync(keyFile, certificate.cert + certificate.key);
  const files = [`tlsCAFile=${caFile}`, `tlsCertificateKeyFile=${keyFile}`];
  const service = await testbed.startMongoDB(["tlsMode=preferTLS", ...files].map((option) => `--${option}`));
  return { service, backends: [`${service.url}?tls=true&${files.join("&")}`] };
}

/** Starts a process that holds locks. The returned function makes it close them, and resolves when it exits. */
async function startHolder(backend: Backend, activity: string) {
  const child = spawn(process.execPath, [program, JSON.stringify(backend), activity], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const exited = once(child, "exit");
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe("ready");
  return async (): Promise<{ exitMs: number; warnings: string[] }> => {
    child.stdin.end();
    expect(await exited).toEqual([0, null]);
    return JSON.parse(String((await lines.next()).value));
  };
}

describe.for([
  ["redis", "alone", plain(testbed.startRedis)],
  ["redis", "with TLS", redisWithTls],
  ["redis", "as a cluster", plain(testbed.startRedisCluster)],
  ["redis", "with Sentinel", plain(testbed.startRedisSentinel)],
  ["redis", "as a quorum", plain(testbed.startRedisQuorum)],
  ["postgres", "alone", plain(testbed.startPostgres, strategies)],
  ["postgres", "with TLS", postgresWithTls],
  ["mariadb", "alone", plain(testbed.startMariadb, strategies)],
  ["mariadb", "with TLS", mariadbWithTls],
  ["mongodb", "alone", plain(testbed.startMongoDB)],
  ["mongodb", "with TLS", mongodbWithTls],
  ["mongodb", "as a replica set", plain(testbed.startMongoDBReplicaSet)],
  ["zookeeper", "alone", plain(testbed.startZooKeeper, ["/closing"])],
  ["zookeeper", "with TLS", zookeeperWithTls],
] as const)("on %s %s", ([software, variant, start]) => {
  // A killed server resets a connection with TLS like any other, whereas a paused one never answers its closing.
  const faults = variant === "with TLS" ? (["pause"] as const) : (["pause", "kill"] as const);
  test.runIf(testbed.isSelected(software)).for(faults)(
    "a process exits at the time limit of close after a %s of the server",
    async (fault) => {
      const { service, backends } = await start();
      onTestFinished(() => service.stop());
      const closers = [];
      for (const backend of backends) {
        for (const activity of ["idle", "busy"]) closers.push(await startHolder(backend, activity));
      }
      await Promise.all(membersOf(service).map(({ server }) => server[fault]()));
      for (const { exitMs, warnings } of await Promise.all(closers.map((close) => close()))) {
        // The timeouts that could keep the process alive are two seconds or longer.
        assertFasterThan(exitMs, 2_000);
        // The locks of a session end with a killed server.
        if (fault === "pause") expect(warnings).toContain("NOT_RELEASED");
      }
    },
  );
});
