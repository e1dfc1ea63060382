// Runs the laws and the tests of connections on the newest version of each driver that its peer range accepts, and on the oldest that the
// documentation names: `pnpm --filter scripts test:drivers`. Everything else runs on the versions of the lockfile. The repository stays as it is: the tests run in a copy.
// Arguments choose a part: `redis`, `oldest`, `oldest packages/sql/test/server/rotation`. From the first option on, they are for vitest.
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { root, run } from "./run.mjs";

/**
 * `drivers`: each with its oldest version. `tests`: what meets the driver itself, by the start of its path. `except`: those among them that are about the rules of
 * locks alone, and use the driver as the laws do. `built`: a driver that has to be compiled, and the folder of the tests that need it.
 */
const adapters = {
  redis: {
    drivers: { ioredis: "5.4.1", redis: "5.0.0", iovalkey: "0.4.0" },
    tests: ["laws/", "connection/", "sockets/", "servers/", "errors/", "notifications/", "ioredis/", "node-redis/"],
    except: ["laws/model", "laws/quorum-laws"],
  },
  mongodb: {
    drivers: { mongodb: "6.13.0" },
    tests: ["conformance", "clients", "layout", "options", "permissions"],
    except: [],
  },
  sql: {
    drivers: {
      pg: "8.2.0",
      mysql2: "2.1.0",
      knex: "0.95.0",
      "better-sqlite3": "9.0.0",
      "@prisma/client": "7.10.1",
      "@prisma/adapter-pg": "7.10.1",
      "@prisma/adapter-mariadb": "7.10.1",
      "drizzle-orm": "0.45.0",
      kysely: "0.29.0",
      postgres: "4.3.0",
      sequelize: "6.37.0",
      typeorm: "0.3.31",
    },
    // Version 13 ends the process on Node 20.
    newest: process.versions.node.startsWith("20.") ? { "better-sqlite3": "12" } : {},
    built: { driver: "better-sqlite3", tests: "sqlite/" },
    tests: [
      "provider/",
      "server/",
      "executors/",
      "version/",
      "connection-locks/",
      "transaction/transactions",
      "mysql/public-key",
      "mysql/mysql-tls",
      "mysql/hostile-mysql",
      "postgres/postgres-tls",
      "postgres/hostile-postgres",
      "postgres/prepared-names",
      // Other tests of SQLite open the file with libsql too, which in one process drops the locks of better-sqlite3.
      "sqlite/laws",
      "sqlite/lent-knex",
    ],
    except: [
      "version/version-model",
      "version/changed-clock",
      "version/lease-poller",
      "version/order",
      "connection-locks/model",
      "connection-locks/nested",
      "connection-locks/order",
      "server/locked-table",
    ],
  },
};
const ages = ["newest", "oldest"];

const args = process.argv.slice(2);
const firstOption = args.findIndex((arg) => arg.startsWith("-"));
const options = firstOption < 0 ? [] : args.splice(firstOption);
const chosenAges = ages.filter((age) => args.includes(age));
const parts = args.filter((arg) => !ages.includes(arg));
const unknown = parts.filter((part) => !Object.keys(adapters).some((adapter) => isOf(adapter, part)));
if (unknown.length > 0) {
  const known = [...ages, ...Object.keys(adapters), "paths such as packages/sql/test/server"];
  throw new Error(`there is no ${unknown.join()}; there are ${known.join(", ")}`);
}
const chosen = Object.keys(adapters)
  .map((adapter) => ({ adapter, ...adapters[adapter], ...selectionOf(adapter) }))
  .filter(({ paths }) => paths.length > 0);

const results = [];
for (const age of chosenAges.length > 0 ? chosenAges : ages) results.push(await testOn(age));
console.log(
  results.map(({ age, status, versions }) => `${age}: ${status === 0 ? "passed" : "FAILED"} on ${versions}`).join("; "),
);
process.exitCode = results.every(({ status }) => status === 0) ? 0 : 1;

function isOf(adapter, part) {
  return part === adapter || part.startsWith(`packages/${adapter}/test/`);
}

/** Returns the paths of the tests of an adapter that the arguments ask for, and patterns of those among them to leave out. */
function selectionOf(adapter) {
  if (parts.length > 0 && !parts.includes(adapter)) {
    return { paths: parts.filter((part) => isOf(adapter, part)), leftOut: [] };
  }
  const { tests, except } = adapters[adapter];
  const pathOf = (test) => `packages/${adapter}/test/${test}`;
  return { paths: tests.map(pathOf), leftOut: except.map((test) => `${pathOf(test)}{,.slow}.test.ts`) };
}

/** Resolves with the status of the tests, and the versions that they ran on. */
async function testOn(age) {
  const copy = mkdtempSync(join(tmpdir(), "dlock-drivers-"));
  try {
    // Some tests run programs as another user.
    chmodSync(copy, 0o755);
    copyRepository(copy);
    const versions = [];
    for (const adapter of chosen) versions.push(...(await replaceDrivers(copy, adapter, age)));
    console.log(`dlock: testing on the ${age} drivers, ${versions.join(", ")} …`);
    const tests = chosen.flatMap(({ paths, leftOut }) => [...paths, ...leftOut.map((test) => `--exclude=${test}`)]);
    const vitest = ["node_modules/vitest/vitest.mjs", "run", ...tests, ...options];
    const { status } = await run(process.execPath, vitest, { cwd: copy });
    return { age, status, versions: versions.join(", ") };
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** Copies the built packages, and the links to what they have installed. */
function copyRepository(copy) {
  const links = { recursive: true, verbatimSymlinks: true };
  cpSync(join(root, "packages"), join(copy, "packages"), { ...links, filter: (path) => basename(path) !== ".turbo" });
  for (const file of ["package.json", "tsconfig.base.json", "vitest.config.ts"]) {
    cpSync(join(root, file), join(copy, file));
  }
  mkdirSync(join(copy, "node_modules"));
  for (const name of readdirSync(join(root, "node_modules"))) {
    if (name === ".pnpm") symlinkSync(join(root, "node_modules", name), join(copy, "node_modules", name));
    else cpSync(join(root, "node_modules", name), join(copy, "node_modules", name), links);
  }
}

/** Installs the drivers of one adapter beside its copy, and puts them in place of those of the lockfile. Resolves with their names and versions. */
async function replaceDrivers(copy, { adapter, paths, drivers, newest = {}, built }, age) {
  const needing = built && `packages/${adapter}/test/${built.tests}`;
  const builds = built && paths.some((path) => path.startsWith(needing) || needing.startsWith(path));
  const names = Object.keys(drivers).filter((name) => builds || name !== built?.driver);
  const { peerDependencies } = JSON.parse(readFileSync(join(root, "packages", adapter, "package.json"), "utf8"));
  const versionOf = (name) => (age === "oldest" ? drivers[name] : (newest[name] ?? peerDependencies[name] ?? "latest"));
  const folder = join(copy, "drivers", adapter);
  mkdirSync(folder, { recursive: true });
  const specs = names.map((name) => `${name}@${versionOf(name)}`);
  const flags = ["--prefix", folder, "--no-save", "--no-audit", "--no-fund", "--ignore-scripts", "--legacy-peer-deps"];
  const { status, output } = await run("npm", ["install", ...flags, ...specs], { show: false, cwd: folder });
  if (status !== 0) throw new Error(`${specs.join(", ")} could not be installed:\n${output}`);
  if (builds) await build(built.driver, folder);
  return names.map((name) => {
    const [installed, place] = [
      join(folder, "node_modules", name),
      join(copy, "packages", adapter, "node_modules", name),
    ];
    rmSync(place, { recursive: true, force: true });
    mkdirSync(dirname(place), { recursive: true });
    symlinkSync(installed, place);
    return `${name} ${JSON.parse(readFileSync(join(installed, "package.json"), "utf8")).version}`;
  });
}

/** Runs the install scripts of a driver. Rejects if they fail: dlock would take another driver in its place, and the tests would pass. */
async function build(name, folder) {
  // Where its authors have no binary for the machine, it is compiled. To optimize it would take minutes.
  const env = { CFLAGS: "-O0", CXXFLAGS: "-O0" };
  const { status, output } = await run("npm", ["rebuild", "--prefix", folder, name], { show: false, cwd: folder, env });
  if (status !== 0) throw new Error(`${name} could not be built:\n${output}`);
}
