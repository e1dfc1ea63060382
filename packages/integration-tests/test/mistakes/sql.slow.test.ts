import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isSelected, startMariadb, startPgbouncer, startPostgres, startRedis } from "@dlock/testbed";
import { afterAll, describe } from "vitest";
import { type Mistake, testMistakes, webServer } from "./mistake.js";

/** The URL with some of its parts changed. */
function at(url: string, parts: Partial<Pick<URL, "host" | "username" | "password" | "pathname" | "search">>): string {
  return Object.assign(new URL(url), parts).href;
}

/** What can be wrong with the URL of any server. */
function common(url: string, web: string): readonly Mistake[] {
  return [
    ["nobody listens", at(url, { host: "127.0.0.1:1" }), "passing"],
    ["a wrong password", at(url, { username: "guest", password: "no" }), "config"],
    ["no password", at(url, { username: "guest", password: "" }), "config"],
    ["an unknown user", at(url, { username: "who" }), "config"],
    ["a web server", at(url, { host: web }), "final"],
    ["a web server, by a strategy with connections", at(url, { host: web, search: "strategy=for-update" }), "final"],
    ["two hosts in a URL that takes one", url.replace(/@([^/]*)/, "@$1,127.0.0.2"), "config"],
    ["a password with a / in it", at(url, {}).replace(/\/\/[^@]*@/, "//me:p@ss/word@"), "config"],
    ["no database in the URL", at(url, { pathname: "" }), "config"],
    ["an unknown option", at(url, { search: "timeout=3" }), "config"],
    ["an unknown strategy", at(url, { search: "strategy=fast" }), "config"],
    ["a schema that is not there", at(url, { search: "schema=nope" }), "config"],
  ];
}

describe.runIf(isSelected("postgres"))("postgres", async () => {
  const [server, redis, web] = await Promise.all([startPostgres(), startRedis(), webServer()]);
  const pooler = await startPgbouncer(server);
  afterAll(async () => {
    await Promise.all([pooler.stop(), redis.stop()]);
    await server.stop();
  });
  const { url } = server;
  await server.query("CREATE ROLE guest LOGIN PASSWORD 'pw'");
  await server.query("REVOKE CREATE ON SCHEMA public FROM PUBLIC");
  testMistakes([
    ...common(url, web),
    ["an unknown database", at(url, { pathname: "/nope" }), "config"],
    ["a user who may not create tables", at(url, { username: "guest", password: "pw" }), "config"],
    ["the port of Redis", at(url, { host: `127.0.0.1:${redis.port}` }), "final"],
    ["TLS to a server without", at(url, { search: "sslmode=require" }), "config"],
    ["an unknown sslmode", at(url, { search: "sslmode=on" }), "config"],
    ["an authority whose file is missing", at(url, { search: "sslrootcert=/no/ca.pem" }), "config"],
    ["a certificate whose file is missing", at(url, { search: "sslcert=/no/app.pem&sslkey=/no/app.key" }), "config"],
    ["a wrong password, through a pooler", at(pooler.url, { username: "guest", password: "no" }), "config"],
    ["a strategy with connections, through a pooler", at(pooler.url, { search: "strategy=advisory" }), "config"],
  ]);
});

describe.runIf(isSelected("mariadb"))("mariadb", async () => {
  const [server, redis, web] = await Promise.all([startMariadb(), startRedis(), webServer()]);
  afterAll(() => Promise.all([server.stop(), redis.stop()]));
  const { url } = server;
  await server.query("CREATE USER guest@'%' IDENTIFIED BY 'pw'");
  testMistakes([
    ...common(url, web),
    ["an unknown database", at(url, { pathname: "/nope" }), "config"],
    ["a user without rights", at(url, { username: "guest", password: "pw" }), "config"],
    ["the port of Redis", at(url, { host: `127.0.0.1:${redis.port}` }), "final"],
    ["TLS to a server without", at(url, { search: "ssl={}" }), "config"],
    ["an unknown profile of TLS", at(url, { search: "ssl=nonsense" }), "config"],
  ]);
});

describe("sqlite", () => {
  const folder = mkdtempSync(join(tmpdir(), "dlock-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "text.db"), "This is text, and long enough to be read as a page. ".repeat(100));
  testMistakes([
    ["a folder that is not there", `sqlite:${folder}/no/locks.db`, "config"],
    ["a folder in place of a file", `sqlite:${folder}`, "config"],
    ["a file that is no database", `sqlite:${folder}/text.db`, "config"],
    ["an unknown driver", `sqlite:${folder}/locks.db?driver=nope`, "config"],
    ["a strategy of servers", `sqlite:${folder}/locks.db?strategy=advisory`, "config"],
    ["a host", "sqlite://locks.db", "config"],
    ["no file", "sqlite:", "config"],
  ]);
});
