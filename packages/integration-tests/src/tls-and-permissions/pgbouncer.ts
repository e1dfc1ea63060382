import { randomUUID } from "node:crypto";
import { type Certificate, startPgbouncer, startPostgres } from "@dlock/testbed";
import { casesOf, type Certificates, type Servers } from "./case.js";
import { as } from "./url.js";

/** Users must connect with TLS, except for the testbed's admin connection. */
const rules = ["host pgbouncer console 127.0.0.1/32 password", "hostssl all all 127.0.0.1/32 password", ""].join("\n");

/**
 * Starts poolers with a valid certificate, with an expired one, and without TLS. Requiring client certificates would
 * lock out the testbed's admin connection, and permissions belong to the database, so neither is tested here.
 */
export async function startPgbouncerRow(certificates: Certificates): Promise<Servers> {
  const { authority, valid, expired } = certificates;
  const database = await startPostgres();
  const start = ({ cert, key }: Certificate) =>
    startPgbouncer(
      database,
      {
        auth_type: "hba",
        auth_hba_file: "hba.conf",
        client_tls_sslmode: "allow",
        client_tls_ca_file: "ca.crt",
        client_tls_cert_file: "server.crt",
        client_tls_key_file: "server.key",
      },
      { files: { "hba.conf": rules, "ca.crt": authority.ca, "server.crt": cert, "server.key": key } },
    );
  const [secure, outdated, plain] = await Promise.all([start(valid), start(expired), startPgbouncer(database)]);
  const cases = casesOf(
    {
      secure: secure.url,
      byUrl: `${secure.url}?sslmode=verify-full`,
      expired: outdated.url,
      plain: plain.url,
      inClear: secure.url,
      anonymous: as("postgres", secure.url),
      wrongPassword: as(`postgres:${randomUUID()}`, secure.url),
    },
    certificates,
  );
  const stop = async (): Promise<void> => {
    await Promise.all([secure.stop(), outdated.stop(), plain.stop()]);
    await database.stop();
  };
  return { backends: [{ name: "pgbouncer", cases }], stop };
}
