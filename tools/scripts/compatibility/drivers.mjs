// Runs the conformance and connection tests against the newest version of each driver that its peer range accepts, and
// against the oldest version that the manual names: `pnpm --filter scripts test:drivers`. All other dependencies keep
// the versions of the lockfile. The tests run in a temporary copy, so the repository does not change.
//
// Arguments select a subset: `redis`, `oldest`, or `oldest packages/sql/test/server/rotation`. The first option and
// everything after it are passed to Vitest.
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { root, run } from "../run.mjs";

/**
 * - `drivers`: the oldest supported version of each driver.
 * - `tests`: path prefixes of the tests that exercise the driver.
 * - `except`: tests among those that only check lock semantics, and use the driver like the conformance tests do.
 * - `built`: a driver with a native addon, and the folder of the tests that need it.
 */
const adapters = {
  redis: {
    drivers: { ioredis: "5.4.1", redis: "6.3.0", iovalkey: "0.4.0" },
    tests: [
      "conformance/",
      "connection/",
      "sockets/",
      "servers/",
      "errors/",
      "lock/close",
      "notifications/",
      "ioredis/",
      "node-redis/",
    ],
    except: ["conformance/model", "conformance/quorum"],
  },
  mongodb: {
    drivers: { mongodb: "6.20.0" },
    tests: [
      "conformance",
      "clients",
      "close",
      "own-client",
      "fencing-recipe",
      "hot-keys",
      "layout",
      "options",
      "permissions",
    ],
    except: [],
  },
  sql: {
    drivers: {
      pg: "8.14.0",
      mysql2: "2.1.0",
      knex: "3.1.0",
      // The first one that supports Node 26.
      "better-sqlite3": "12.10.0",
      "@prisma/client": "7.10.1",
      "@prisma/adapter-pg": "7.10.1",
      "@prisma/adapter-mariadb": "7.10.1",
      "drizzle-orm": "0.45.0",
      kysely: "0.29.0",
      postgres: "4.3.0",
      sequelize: "6.37.0",
      typeorm: "0.3.31",
    },
    built: { driver: "better-sqlite3", tests: "sqlite/" },
    tests: [
      "provider/",
      "server/",
      "executors/",
      "version/",
      "connection-locks/",
      "lock-in-transaction/transactions",
      "mysql/public-key",
      "mysql/mysql-tls",
      "mysql/hostile-mysql",
      "postgres/postgres-tls",
      "postgres/hostile-postgres",
      "postgres/prepared-names",
      // The other SQLite tests also open the file with libsql, which drops better-sqlite3's file locks in that process.
      "sqlite/conformance",
      "sqlite/external-knex",
    ],
    except: [
      "version/version-model",
      "version/changed-clock",
      "version/lease-poller",
      "version/order",
      "connection-locks/model",
      "connection-locks/nested",
      "server/locked-table",
    ],
  },
};
const versionSets = ["newest", "oldest"];

const args = process.argv.slice(2);
const firstOption = args.findIndex((arg) => arg.startsWith("-"));
const options = firstOption < 0 ? [] : args.splice(firstOption);
const chosenVersionSets = versionSets.filter((versionSet) => args.includes(versionSet));
const parts = args.filter((arg) => !versionSets.includes(arg));
const unknown = parts.filter((part) => !Object.keys(adapters).some((adapter) => belongsTo(adapter, part)));
if (unknown.length > 0) {
  const known = [...versionSets, ...Object.keys(adapters), "paths such as packages/sql/test/server"];
  throw new Error(`Unknown argument: ${unknown.join()}. Choose from ${known.join(", ")}.`);
}
const chosen = Object.keys(adapters)
  .map((adapter) => ({ adapter, ...adapters[adapter], ...selectionOf(adapter) }))
  .filter(({ paths }) => paths.length > 0);

const results = [];
for (const versionSet of chosenVersionSets.length > 0 ? chosenVersionSets : versionSets) {
  results.push(await testOn(versionSet));
}
console.log(
  results
    .map(({ versionSet, status, versions }) => `${versionSet}: ${status === 0 ? "passed" : "FAILED"} on ${versions}`)
    .join("; "),
);
process.exitCode = results.every(({ status }) => status === 0) ? 0 : 1;

function belongsTo(adapter, part) {
  return part === adapter || part.startsWith(`packages/${adapter}/test/`);
}

/** Returns the test paths of an adapter that the arguments select, and the patterns to exclude from them. */
function selectionOf(adapter) {
  if (parts.length > 0 && !parts.includes(adapter)) {
    return { paths: parts.filter((part) => belongsTo(adapter, part)), excluded: [] };
  }
  const { tests, except } = adapters[adapter];
  const pathOf = (test) => `packages/${adapter}/test/${test}`;
  return { paths: tests.map(pathOf), excluded: except.map((test) => `${pathOf(test)}{,.slow}.test.ts`) };
}

/** Resolves with the exit status of the tests and the driver versions that they used. */
async function testOn(versionSet) {
  const copy = mkdtempSync(join(tmpdir(), "dlock-drivers-"));
  try {
    // Some tests run programs as another user.
    chmodSync(copy, 0o755);
    copyRepository(copy);
    const versions = [];
    for (const adapter of chosen) versions.push(...(await replaceDrivers(copy, adapter, versionSet)));
    console.log(`dlock: testing on the ${versionSet} drivers, ${versions.join(", ")} …`);
    const tests = chosen.flatMap(({ paths, excluded }) => [...paths, ...excluded.map((test) => `--exclude=${test}`)]);
    const vitest = ["node_modules/vitest/vitest.mjs", "run", ...tests, ...options];
    const { status } = await run(process.execPath, vitest, { cwd: copy });
    return { versionSet, status, versions: versions.join(", ") };
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** Copies the built packages with the links to their dependencies, and the manual, whose code some tests run. */
function copyRepository(copy) {
  const links = { recursive: true, verbatimSymlinks: true };
  cpSync(join(root, "packages"), join(copy, "packages"), { ...links, filter: (path) => basename(path) !== ".turbo" });
  for (const path of ["package.json", "tsconfig.base.json", "vitest.config.ts", "docs"]) {
    cpSync(join(root, path), join(copy, path), links);
  }
  mkdirSync(join(copy, "node_modules"));
  for (const name of readdirSync(join(root, "node_modules"))) {
    if (name === ".pnpm") symlinkSync(join(root, "node_modules", name), join(copy, "node_modules", name));
    else cpSync(join(root, "node_modules", name), join(copy, "node_modules", name), links);
  }
}

/** Installs an adapter's drivers and links them into the copy. Resolves with their names and versions. */
async function replaceDrivers(copy, { adapter, paths, drivers, built }, versionSet) {
  const nativeTests = built && `packages/${adapter}/test/${built.tests}`;
  const needsBuild = built && paths.some((path) => path.startsWith(nativeTests) || nativeTests.startsWith(path));
  const names = Object.keys(drivers).filter((name) => needsBuild || name !== built?.driver);
  const { peerDependencies } = JSON.parse(readFileSync(join(root, "packages", adapter, "package.json"), "utf8"));
  const versionOf = (name) => (versionSet === "oldest" ? drivers[name] : (peerDependencies[name] ?? "latest"));
  const folder = join(copy, "drivers", adapter);
  mkdirSync(folder, { recursive: true });
  const specs = names.map((name) => `${name}@${versionOf(name)}`);
  const flags = ["--prefix", folder, "--no-save", "--no-audit", "--no-fund", "--ignore-scripts", "--legacy-peer-deps"];
  const { status, output } = await run("npm", ["install", ...flags, ...specs], { show: false, cwd: folder });
  if (status !== 0) throw new Error(`${specs.join(", ")} could not be installed:\n${output}`);
  if (needsBuild) await build(built.driver, folder);
  return names.map((name) => {
    const installed = join(folder, "node_modules", name);
    const link = join(copy, "packages", adapter, "node_modules", name);
    rmSync(link, { recursive: true, force: true });
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(installed, link);
    return `${name} ${JSON.parse(readFileSync(join(installed, "package.json"), "utf8")).version}`;
  });
}

/**
 * Runs a driver's install scripts. It rejects if they fail, because dlock would fall back to another driver and the
 * tests would pass without testing this one.
 */
async function build(name, folder) {
  // Without a prebuilt binary for this machine, the addon is compiled. An optimized build would take minutes.
  const env = { CFLAGS: "-O0", CXXFLAGS: "-O0" };
  const { status, output } = await run("npm", ["rebuild", "--prefix", folder, name], { show: false, cwd: folder, env });
  if (status !== 0) throw new Error(`${name} could not be built:\n${output}`);
}
