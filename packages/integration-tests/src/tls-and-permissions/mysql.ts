import { randomUUID } from "node:crypto";
import { addMysqlUser, mysqlTls, startMariadb, startMysql } from "@dlock/testbed";
import { type Backend, casesOf, type Certificates, type Servers } from "./case.js";
import { as } from "./url.js";

/**
 * Starts servers with a valid certificate, with an expired one, and without TLS. Client certificates are required per
 * user.
 */
export async function startMysqlRow(family: "mariadb" | "mysql", certificates: Certificates): Promise<Servers> {
  const { authority, valid, expired } = certificates;
  const start = family === "mysql" ? startMysql : startMariadb;
  const [good, bad] = [mysqlTls(authority, valid), mysqlTls(authority, expired)];
  const [secure, outdated, plain] = await Promise.all([
    start(good.config, good),
    start(bad.config, bad),
    // MySQL and MariaDB have different options for disabling TLS.
    start(family === "mysql" ? { "tls-version": "" } : { "skip-ssl": "ON" }),
  ]);
  const [app, certified, late, clear] = await Promise.all([
    addMysqlUser(secure, "SSL"),
    addMysqlUser(secure, "X509", "certified"),
    addMysqlUser(outdated, "SSL"),
    addMysqlUser(plain, "NONE"),
  ]);
  const password = randomUUID();
  await secure.query(`CREATE USER guest@'%' IDENTIFIED BY '${password}' REQUIRE SSL`);
  await secure.query("GRANT USAGE ON *.* TO guest@'%'");
  await secure.query("GRANT SELECT ON dlock.* TO guest@'%'");
  const backendOf = (strategy: string): Backend => {
    const at = (url: string): string => `${url}?strategy=${strategy}`;
    const cases = casesOf(
      {
        secure: at(app),
        byUrl: `${at(app)}&ssl={}`,
        mutualTls: at(certified),
        expired: at(late),
        plain: at(clear),
        inClear: at(app),
        anonymous: at(as("app", app)),
        wrongPassword: at(as(`app:${randomUUID()}`, app)),
        unprivileged: at(as(`guest:${password}`, app)),
      },
      certificates,
    );
    return { name: `${family} ${strategy}`, cases };
  };
  return {
    backends: [backendOf("version"), backendOf("advisory")],
    async stop() {
      await Promise.all([secure.stop(), outdated.stop(), plain.stop()]);
    },
  };
}
