import { readFileSync } from "node:fs";

export const page = (text: string, link: string) => ({ text, link });
const packages = ["core", "redis", "sql", "zookeeper", "mongodb", "nestjs", "conformance"];

/** Returns the pages that `site/api.mjs` writes: one for each entry point of a package. */
function apiPages(name: string) {
  const manifest = readFileSync(new URL(`../../packages/${name}/package.json`, import.meta.url), "utf8");
  const entryPoints = Object.keys((JSON.parse(manifest) as { exports: object }).exports);
  return entryPoints
    .filter((path) => !path.endsWith(".json"))
    .map((path) => page(`@dlock/${name}${path.slice(1)}`, `/docs/api/${name}${path.slice(1)}`));
}

export const sidebar = [
  {
    text: "Start",
    items: [
      page("dlock", "/"),
      page("Getting started", "/docs/getting-started"),
      page("Common mistakes", "/docs/common-mistakes"),
      page("Moving to dlock", "/docs/migrating-to-dlock"),
      page("Other languages", "/docs/other-languages"),
    ],
  },
  {
    text: "Recipes",
    link: "/docs/recipes/",
    collapsed: false,
    items: [
      page("Cron job", "/docs/recipes/cron"),
      page("Express, Fastify and Hono", "/docs/recipes/web-servers"),
      page("Stock", "/docs/recipes/stock"),
      page("Idempotent payment", "/docs/recipes/payment"),
      page("Leader", "/docs/recipes/leader"),
      page("Migration at a deploy", "/docs/recipes/database-migrations"),
      page("Rate limit", "/docs/recipes/rate-limit"),
      page("Readers and a reload", "/docs/recipes/reload"),
      page("Several keys", "/docs/recipes/several-keys"),
      page("Timeout", "/docs/recipes/timeout"),
    ],
  },
  {
    text: "Using locks",
    items: [
      page("Calls, options and events", "/docs/locks"),
      page("What a lock promises", "/docs/guarantees"),
      page("Fencing tokens", "/docs/fencing"),
      page("Transactions", "/docs/transactions"),
      page("NestJS and schedulers", "/docs/jobs"),
      page("Testing your code", "/docs/testing"),
      page("Bundlers and runtimes", "/docs/bundlers"),
    ],
  },
  {
    text: "Backends",
    items: [
      page("Redis and Valkey", "/docs/redis"),
      page("PostgreSQL and MySQL", "/docs/sql"),
      page("SQLite", "/docs/sqlite"),
      page("MongoDB", "/docs/mongodb"),
      page("ZooKeeper", "/docs/zookeeper"),
      page("Configuration", "/docs/configuration"),
      page("Configuration reference", "/docs/configuration-reference"),
      page("Combinators", "/docs/combinators"),
      page("Writing an adapter", "/docs/writing-an-adapter"),
    ],
  },
  {
    text: "Running a service",
    items: [
      page("Production", "/docs/production"),
      page("The command line", "/docs/command-line"),
      page("Metrics and traces", "/docs/telemetry"),
      page("TLS and passwords", "/docs/tls-and-passwords"),
      page("Errors and warnings", "/docs/errors"),
      page("Changing the backend", "/docs/switching-backends"),
      page("Performance", "/docs/performance"),
      page("Sizing", "/docs/sizing"),
      page("Faults", "/docs/fault-injection"),
    ],
  },
  {
    text: "Packages",
    collapsed: true,
    items: [...packages, "cli"].map((name) => page(`@dlock/${name}`, `/packages/${name}/`)),
  },
  { text: "API reference", collapsed: true, items: packages.flatMap(apiPages) },
  {
    text: "Project",
    collapsed: true,
    items: [
      page("Support and upgrading", "/SUPPORT"),
      page("Changelog", "/CHANGELOG"),
      page("Security", "/SECURITY"),
      page("Contributing", "/CONTRIBUTING"),
      page("Architecture", "/docs/architecture"),
      page("Design notes", "/docs/design"),
      page("Glossary", "/docs/glossary"),
    ],
  },
];
