import { randomUUID } from "node:crypto";
import { addPostgresUser, postgresTls, type StartedDatabase, startPostgres } from "@dlock/testbed";
import { type Backend, casesOf, type Certificates, type Servers } from "./case.js";
import { as } from "./url.js";

/**
 * Starts four servers: with a valid certificate, requiring a client certificate, with an expired one, and without TLS.
 */
export async function startPostgresRow(certificates: Certificates): Promise<Servers> {
  const { authority, valid, expired } = certificates;
  const [secure, mutualTls, outdated, plain] = await Promise.all(
    [
      postgresTls(authority, valid),
      postgresTls(authority, valid, { clientCert: true }),
      postgresTls(authority, expired),
      postgresTls(authority, undefined, { only: false }),
    ].map(async ({ config, files }) => {
      const database = await startPostgres(config, { files });
      return { database, url: await addPostgresUser(database) };
    }),
  );
  if (!secure || !mutualTls || !outdated || !plain) throw new Error("four were started");
  const password = await addGuest(secure.database);
  const backendsOf = (strategy: string): Backend => {
    const at = (url: string): string => `${url}?strategy=${strategy}`;
    const cases = casesOf(
      {
        secure: at(secure.url),
        byUrl: `${at(secure.url)}&sslmode=verify-full`,
        mutualTls: at(mutualTls.url),
        expired: at(outdated.url),
        plain: at(plain.url),
        inClear: at(secure.url),
        anonymous: at(as("app", secure.url)),
        wrongPassword: at(as(`app:${randomUUID()}`, secure.url)),
        unprivileged: at(as(`guest:${password}`, secure.url)),
      },
      certificates,
    );
    return { name: `postgres ${strategy}`, cases };
  };
  const all = [secure, mutualTls, outdated, plain];
  return {
    backends: [backendsOf("version"), backendsOf("advisory")],
    async stop() {
      await Promise.all(all.map(({ database }) => database.stop()));
    },
  };
}

/** A user who may connect, and no more. */
async function addGuest(database: StartedDatabase): Promise<string> {
  const password = randomUUID();
  await database.query(`CREATE ROLE guest LOGIN PASSWORD '${password}'`);
  return password;
}
