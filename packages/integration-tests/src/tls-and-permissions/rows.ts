import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CertificateAuthority, type Backend as Software, isSelected } from "@dlock/testbed";
import type { Certificates, Servers } from "./case.js";
import { Client } from "./client.js";
import { measure, type Outcome } from "./measure.js";
import { startMysqlRow } from "./mysql.js";
import { startPgbouncerRow } from "./pgbouncer.js";
import { startPostgresRow } from "./postgres.js";
import { redisDeployments, startRedisRow } from "./redis.js";
import { startZooKeeperRow } from "./zookeeper.js";

/** Backends that share servers. */
interface Row {
  readonly name: string;
  readonly software: Software;
  readonly start: (certificates: Certificates) => Promise<Servers>;
}

const all: readonly Row[] = [
  ...redisDeployments.map((name): Row => ({
    name,
    software: "redis",
    start: (certificates) => startRedisRow(name, certificates),
  })),
  { name: "postgres", software: "postgres", start: startPostgresRow },
  { name: "pgbouncer", software: "pgbouncer", start: startPgbouncerRow },
  { name: "mariadb", software: "mariadb", start: (certificates) => startMysqlRow("mariadb", certificates) },
  { name: "mysql", software: "mysql", start: (certificates) => startMysqlRow("mysql", certificates) },
  { name: "zookeeper", software: "zookeeper", start: startZooKeeperRow },
];

/** Those whose servers are to be tested with: see `DLOCK_TEST_BACKENDS`. */
export const rows: readonly Row[] = all.filter(({ software }) => isSelected(software));

export interface Result {
  readonly backend: string;
  readonly outcomes: readonly Outcome[];
}

/** Starts the servers, runs every case, and stops the servers. Rejects if a client process exits unexpectedly. */
export async function runRow({ start }: Row): Promise<readonly Result[]> {
  const certificates = await issue();
  const folder = await mkdtemp(join(tmpdir(), "dlock-access-"));
  const trusted = join(folder, "ca.pem");
  await writeFile(trusted, certificates.authority.ca);
  const servers = await start(certificates);
  const clients = { usual: new Client(), trusting: new Client(trusted) };
  try {
    const results: Result[] = [];
    for (const backend of servers.backends) {
      results.push({ backend: backend.name, outcomes: await measure(backend, clients) });
    }
    await Promise.all([clients.usual.settle(), clients.trusting.settle()]);
    return results;
  } finally {
    clients.usual.kill();
    clients.trusting.kill();
    await servers.stop();
    await rm(folder, { recursive: true });
  }
}

async function issue(): Promise<Certificates> {
  const [authority, stranger] = await Promise.all([CertificateAuthority.create(), CertificateAuthority.create()]);
  const hosts = ["127.0.0.1", "server.example"];
  const [valid, expired, client, foreign] = await Promise.all([
    authority.issue({ name: "server.example", hosts }),
    authority.issue({ name: "server.example", hosts, validFor: -60_000 }),
    authority.issue({ name: "app" }),
    stranger.issue({ name: "app" }),
  ]);
  return { authority, valid, expired, client, foreign };
}
