// Checks that each room (folder) of a package imports only from those before it, and that nothing imports in a circle, also not by types.
import { cruise } from "dependency-cruiser";
import { readdirSync } from "node:fs";

/** The rooms of each package, in their order. What stands beside them, the doors, may import from all of them. */
const rooms = {
  "packages/core":
    "errors collections contract time kit api claims holds warnings waiting memory combinators connection config backends client released recipes telemetry",
  "packages/redis": `client/keys client/errors client/sockets client/driver client/ioredis client/node-redis client
    config
    lock/names lock/scripts lock/notifications lock lock/quorum
    redlock`,
  "packages/sql": `families/tables families/contract families/transport families/postgres families/mysql families/sqlite
    client client/database
    config
    lock/strategy lock/leases lock/queue lock/version lock/connection-locks lock
    transactions/executors transactions transactions/rows`,
  "packages/zookeeper": "client config lock/namespace lock/queue lock",
  "packages/mongodb": "client config lock",
  "examples/file-adapter": "client config lock",
  "packages/nestjs": "",
  "packages/conformance": "time harness proxy context suites runner released",
  "packages/cli": "terminal processes checks commands",
  "packages/testbed": "kit processes machine network engine servers fuzz model verdict",
  "tools/chaos": "history workers checkers faults environments run report soak",
  "tools/simulation": "time backends world scenarios run",
};
const planted = "tools/scripts/planted-circle";

/** Returns the pattern for the files of a room. A folder inside it that is a room itself does not belong to it. */
function filesOf(home, room, all) {
  const inner = all.filter((other) => other.startsWith(`${room}/`));
  return `^${home}/src/${inner.map((other) => `(?!${other}/)`).join("")}${room}/`;
}

const orders = Object.entries(rooms).flatMap(([home, names]) =>
  names.split(/\s+/).map((room, place, all) => ({
    name: `${home}: ${room} imports only from ${all.slice(0, place).join(", ") || "itself"}`,
    severity: "error",
    from: { path: filesOf(home, room, all) },
    to: { path: `^${home}/src/`, pathNot: all.slice(0, place + 1).map((allowed) => filesOf(home, allowed, all)) },
  })),
);
const circle = { name: "nothing imports in a circle", severity: "error", from: {}, to: { circular: true } };

const sources = Object.keys(rooms).map((home) => `${home}/src`);
const { output } = await cruise([...sources, planted], {
  ruleSet: { forbidden: [...orders, circle] },
  validate: true,
  // Beside TypeScript 7 the default parser sees no module at all, and finds nothing wrong with that.
  parser: "swc",
  tsPreCompilationDeps: true,
  doNotFollow: { path: "node_modules" },
});

const problems = output.summary.violations
  .filter(({ from }) => !from.startsWith(planted))
  .map(({ rule, from, to }) => `${rule.name}: ${from} → ${to}`);
// A tool that sees nothing finds nothing wrong.
if (output.summary.violations.length === problems.length) problems.push("the planted circle was not found");
const seen = output.modules.filter(({ source }) => sources.some((home) => source.startsWith(`${home}/`))).length;
const there = sources.flatMap((home) =>
  readdirSync(home, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts")),
);
if (seen < there.length) problems.push(`only ${seen} of ${there.length} files were looked at`);
for (const problem of problems) console.log(problem);
process.exitCode = problems.length === 0 ? 0 : 1;
