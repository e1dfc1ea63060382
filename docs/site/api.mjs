// Writes the API reference, a page for each entry point, from the comments in the source.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Application, Comment, Converter, ReflectionKind } from "typedoc";
import { MarkdownTheme } from "typedoc-plugin-markdown";

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const packages = ["core", "redis", "sql", "zookeeper", "mongodb", "nestjs", "conformance"];

/** What each page is about: its first sentence, and its description for search engines. */
const subjects = {
  "@dlock/core": "What an application uses: `createLocks`, the locks with their options and events, and the errors.",
  "@dlock/core/adapter":
    "The tools for an adapter to a backend of your own: claims, deadlines, checks of options, clocks.",
  "@dlock/core/combinators":
    "Backends made of others: a quorum, a migration between two, routes by key, a prefix, an observer.",
  "@dlock/core/memory": "The backend inside one process, for tests and development.",
  "@dlock/core/recipes":
    "Leader election, jobs that run once in a fleet, and counters that are spread over several locks.",
  "@dlock/core/telemetry": "Metrics and traces of locks and jobs, for OpenTelemetry.",
  "@dlock/core/tls": "The checks of TLS options that all adapters share.",
  "@dlock/redis": "Locks on Redis and Valkey: one server, Sentinel, a cluster, or a majority of servers.",
  "@dlock/redis/redlock4": "The drop-in replacement for redlock 4.",
  "@dlock/sql":
    "Locks on PostgreSQL, MySQL, MariaDB and SQLite, locks in your transactions, and writes under a fencing token.",
  "@dlock/sql/mysql": "The provider for MySQL and MariaDB alone, for bundles without the other drivers.",
  "@dlock/sql/postgres": "The provider for PostgreSQL alone, for bundles without the other drivers.",
  "@dlock/sql/sqlite": "The provider for SQLite alone, for bundles without the other drivers.",
  "@dlock/zookeeper": "Locks on ZooKeeper, which Apache Curator understands too.",
  "@dlock/mongodb": "Locks on MongoDB, through a URL, a client of the driver or a Mongoose connection.",
  "@dlock/nestjs": "Locks by injection, methods under a lock, and scheduled jobs that run once, for NestJS.",
  "@dlock/conformance": "The laws that every backend obeys, for the tests of an adapter.",
};

/** Returns the files with the declarations of the entry points of a package. */
function entryPoints(name) {
  const { exports } = JSON.parse(readFileSync(path(`../../packages/${name}/package.json`), "utf8"));
  return Object.values(exports).flatMap((entry) =>
    typeof entry === "object" ? path(`../../packages/${name}/${entry.import.replace(/\.js$/, ".d.ts")}`) : [],
  );
}

/** Shows each name once, with its declaration and its comment: what a declaration says is not said again below it. */
class ShortTheme extends MarkdownTheme {
  render(page) {
    // The site draws a line above each heading.
    const text = super.render(page).replaceAll("\n***\n", "");
    // So many names do not fit into the outline. As one paragraph they fit on a screen.
    const names = [...text.matchAll(/^## (\w+)(?:\(\))?$/gm)].map(([, name]) => `[${name}](#${name.toLowerCase()})`);
    return names.length <= 20 ? text : text.replace(/^## /m, `${names.join(" · ")}\n\n## `);
  }

  getRenderContext(page) {
    const context = super.getRenderContext(page);
    const nothing = () => "";
    Object.assign(context.partials, { signatureReturns: nothing, inheritance: nothing, hierarchy: nothing });
    return context;
  }
}

const app = await Application.bootstrapWithPlugins({
  plugin: ["typedoc-plugin-markdown"],
  // A name that several of them export is described with the first: in @dlock/core/adapter, not in @dlock/core.
  entryPoints: packages.flatMap(entryPoints).toSorted(),
  tsconfig: path("tsconfig.json"),
  out: path("../api"),
  name: "API",
  readme: "none",
  router: "module",
  entryFileName: "index",
  excludeScopesInPaths: true,
  excludeExternals: true,
  skipErrorChecking: true,
  disableSources: true,
  disableGit: true,
  hidePageHeader: true,
  hideBreadcrumbs: true,
  hideGroupHeadings: true,
  groupOrder: ["Functions", "Interfaces", "Type Aliases", "Classes", "*"],
  parametersFormat: "none",
  expandParameters: true,
  expandObjects: true,
  tableColumnSettings: { hideDefaults: true, hideInherited: true, hideModifiers: true, hideOverrides: true },
  interfacePropertiesFormat: "table",
  classPropertiesFormat: "table",
  typeAliasPropertiesFormat: "table",
  typeDeclarationFormat: "table",
  logLevel: "Warn",
  theme: "short",
});
app.renderer.defineTheme("short", ShortTheme);
app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
  for (const module of project.getChildrenByKind(ReflectionKind.Module)) {
    module.name = module.name.replace(/^(\w+)\/dist/, "@dlock/$1");
    module.comment = new Comment([{ kind: "text", text: subjects[module.name] }]);
    // Nobody is to learn the names of earlier releases. Most of them are references to others.
    const isOld = ({ comment, signatures = [] }) => comment?.getTag("@deprecated") ?? signatures.some(isOld);
    const hasOld = /core$|conformance$/.test(module.name);
    for (const each of module.children.filter((child) => hasOld && (child.isReference() || isOld(child))))
      project.removeReflection(each);
  }
});
const project = await app.convert();
await app.generateOutputs(project);
if (app.logger.hasErrors() || app.logger.hasWarnings()) process.exitCode = 1;
