// Fails if a released API was removed or narrowed, or if today's types are not assignable to the latest release's. Each
// line of `released.txt` has a name and the types or values that it allows. For a release, `--write` adds the API of the
// built packages. A folder argument selects another working copy.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { releaseFolder, releases } from "@dlock/testbed";
import { findUnassignable } from "./assignability.mjs";
import { compilerOptions, entryPoints, ts } from "./entry-points.mjs";
import { root } from "../run.mjs";

const record = join(root, "tools/scripts/check/released.txt");
const ownFile = /\/packages\/\w+\/dist\//;

/** Maps each public name to the types and values that it allows. */
class Surface {
  lines = new Map();
  /** The required members of interfaces and type aliases, each with the path of its type. */
  requiredMembers = new Map();
  /** The paths of union types. Only the compiler can tell a new alternative from a new required member. */
  unions = new Set();

  add(name, text = "") {
    if (!this.lines.has(name)) this.lines.set(name, new Set());
    if (text !== "") this.lines.get(name).add(text.replaceAll(" | ", " or "));
  }
}

/** Returns the default that a doc comment states. A number loses its separators, so that its spelling may change. */
function defaultIn(comment) {
  const text = comment.replaceAll(/\s+/g, " ");
  const [, value] = /\bdefault:? (`[^`]+`|true|false|\d+(?:[ ,_]\d{3}\b)*(?:\.\d+)?)/i.exec(text) ?? [];
  return value?.replaceAll(/(?<=\d)[ ,_](?=\d{3})/g, "");
}

/**
 * Adds the exported names with their types. An exported type is described once and then referred to by name. Other
 * types are described inline.
 */
function addTypes(surface, home) {
  const entryFiles = entryPoints(home);
  const files = entryFiles.map(([, file]) => file);
  const program = ts.createProgram(files, compilerOptions);
  const types = program.getTypeChecker();
  const original = (symbol) => (symbol.flags & ts.SymbolFlags.Alias ? types.getAliasedSymbol(symbol) : symbol);
  const isOwn = ({ declarations = [] }) => declarations.some((node) => ownFile.test(node.getSourceFile().fileName));
  const exported = entryFiles.flatMap(([entry, file]) =>
    types
      .getExportsOfModule(types.getSymbolAtLocation(program.getSourceFile(file)))
      .map((symbol) => ({ entry, name: symbol.name, symbol: original(symbol) })),
  );
  /** All names of each exported type, including deprecated aliases. */
  const names = new Map();
  for (const { name, symbol } of exported) {
    const declared = symbol.flags & ts.SymbolFlags.Type ? types.getDeclaredTypeOfSymbol(symbol).symbol : undefined;
    if (declared !== undefined && declared.name !== "__type") {
      names.set(declared, new Set(names.get(declared)).add(name));
    }
  }

  function describe(type, path, inside) {
    if (type.isUnionOrIntersection()) return type.types.forEach((each) => describe(each, path, inside));
    // The name of a type parameter does not affect compatibility.
    if (type.isTypeParameter()) {
      // A type that became generic still means the same without type arguments.
      if (type.getDefault() !== undefined) describe(type.getDefault(), path, inside);
      return surface.add(path, "any type");
    }
    const { symbol } = type;
    if (!(type.flags & ts.TypeFlags.Object) || symbol === undefined) return surface.add(path, types.typeToString(type));
    if (!names.has(symbol) && isOwn(symbol) && !inside.includes(symbol)) {
      return members(type, path, [...inside, symbol]);
    }
    for (const name of names.get(symbol) ?? [isOwn(symbol) ? "itself" : symbol.name]) surface.add(path, name);
    const parameters = type.target?.typeParameters?.length ?? 0;
    const given = types.getTypeArguments(type).slice(0, parameters);
    given.forEach((each, place) => describe(each, `${path}<${place}>`, inside));
  }

  function members(type, path, inside) {
    for (const call of type.getCallSignatures()) signature(call, path, inside);
    for (const call of type.getConstructSignatures()) signature(call, `new ${path}`, inside);
    for (const { keyType, type: value } of types.getIndexInfosOfType(type)) {
      describe(value, `${path}[${types.typeToString(keyType)}]`, inside);
    }
    for (const property of types.getPropertiesOfType(type).filter(isOwn)) {
      const node = property.declarations[0];
      if (property.name.startsWith("__#") || ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) continue;
      const name = `${path}.${property.name.replace(/^__@(\w+)@\d+$/, "[$1]")}`;
      if (property.flags & ts.SymbolFlags.Optional) surface.add(name, "left out");
      else if (!(inside[0].flags & ts.SymbolFlags.Class)) surface.requiredMembers.set(name, path);
      const comment = ts.displayPartsToString(property.getDocumentationComment(types));
      const value = defaultIn(comment);
      if (value !== undefined) surface.add(name, `default ${value}`);
      describe(types.getTypeOfSymbol(property), name, inside);
    }
  }

  function signature(call, path, inside) {
    for (const [place, parameter] of call.parameters.entries()) {
      if (types.isOptionalParameter(parameter.valueDeclaration)) surface.add(`${path}(${place})`, "left out");
      describe(types.getTypeOfSymbol(parameter), `${path}(${place})`, inside);
    }
    describe(call.getReturnType(), `${path}()`, inside);
  }

  for (const { entry, name, symbol } of exported) {
    surface.add(`${entry} exports`, name);
    const path = `${entry.split("/", 2).join("/")} ${name}`;
    if (symbol.flags & ts.SymbolFlags.Value) members(types.getTypeOfSymbol(symbol), path, [symbol]);
    if (!(symbol.flags & ts.SymbolFlags.Type)) continue;
    const type = types.getDeclaredTypeOfSymbol(symbol);
    if (type.flags & ts.TypeFlags.Object) members(type, `type ${path}`, [symbol]);
    else describe(type, `type ${path}`, [symbol]);
    if (type.isUnion() && type.aliasTypeArguments === undefined) surface.unions.add(`type ${path}`);
  }
}

/** Adds the configuration options from the generated reference, with their types, defaults and locations. */
function addConfiguration(surface, page) {
  let section = "";
  for (const line of page.split("\n")) {
    section = /^## (.+)/.exec(line)?.[1] ?? section;
    const [, name, type, value, , places = ""] = line.split(/ *(?<!\\)\| */);
    if (!name?.startsWith("`")) continue;
    const path = `${section}: ${name.replaceAll("`", "")}`;
    for (const text of [...type.split(/, (?!at)| or /), ...places.split(", ")]) surface.add(path, text);
    if (value !== "") surface.add(path, `default ${value}`);
  }
}

/** Adds the codes of errors and warnings, each of which has a heading. */
function addCodes(surface, page) {
  for (const [, code] of page.matchAll(/^### ([A-Z_]+)$/gm)) surface.add("codes", code);
}

/** Adds the columns of the tables, which other versions read and write. */
async function addTables(surface, home) {
  const { schema } = await import(pathToFileURL(join(home, "packages", "sql", "dist", "index.js")).href);
  for (const dialect of ["postgres", "mysql", "sqlite"]) {
    for (const [, table, columns] of schema(dialect).matchAll(/CREATE TABLE IF NOT EXISTS (\S+) \(\n(.*?)\n\)/gs)) {
      for (const column of columns.split("\n")) {
        surface.add(
          `${dialect} table ${table}`,
          column
            .replace(/,? *(?:--.*)?$/, "")
            .replaceAll(/ +/g, " ")
            .trim(),
        );
      }
    }
  }
}

/** Returns the surface of the built packages in a folder. */
async function surfaceOf(home) {
  const surface = new Surface();
  const page = (name) => (existsSync(join(home, "docs", name)) ? readFileSync(join(home, "docs", name), "utf8") : "");
  addTypes(surface, home);
  addConfiguration(surface, page("configuration-reference.md"));
  addCodes(surface, page("errors.md"));
  await addTables(surface, home);
  return surface;
}

function recorded() {
  const surface = new Surface();
  for (const line of existsSync(record) ? readFileSync(record, "utf8").split("\n") : []) {
    const [name, ...texts] = line.split(" | ");
    for (const text of ["", ...texts]) if (name !== "") surface.add(name, text);
  }
  return surface;
}

/** Returns the required members that were added to a released type. They break programs that implement or mock it. */
function addedRequirements(now, released) {
  const recordedPaths = new Set();
  for (const name of released.lines.keys()) {
    for (const { index } of name.matchAll(/[.(<[]|$/g)) recordedPaths.add(name.slice(0, index));
  }
  return [...now.requiredMembers]
    .filter(([member, type]) => recordedPaths.has(type) && !recordedPaths.has(member) && !now.unions.has(type))
    .map(([member]) => `new required member: ${member}; make it optional, or export a function instead`);
}

const byText = (a, b) => (a < b ? -1 : 1);
const { values, positionals } = parseArgs({ allowPositionals: true, options: { write: { type: "boolean" } } });
const workingCopy = resolve(positionals[0] ?? root);
const [now, released] = [await surfaceOf(workingCopy), recorded()];
if (values.write) {
  for (const [name, texts] of now.lines) for (const text of ["", ...texts]) released.add(name, text);
  const lines = [...released.lines].map(([name, texts]) => [name, ...[...texts].toSorted(byText)].join(" | "));
  writeFileSync(record, `${lines.toSorted(byText).join("\n")}\n`);
} else {
  const problems = [...released.lines].flatMap(([name, texts]) => {
    const found = now.lines.get(name);
    if (found === undefined) return [`gone: ${name}`];
    const missing = [...texts].filter((text) => !found.has(text));
    return missing.length === 0 ? [] : [`narrower: ${name}, without ${missing.join(" | ")}`];
  });
  problems.push(...addedRequirements(now, released));
  // The latest release stands in for the earlier ones, whose known differences docs/upgrading.md lists.
  const latestRelease = releaseFolder(releases.at(-1));
  if (latestRelease !== undefined) problems.push(...findUnassignable(workingCopy, latestRelease));
  for (const problem of problems) console.log(problem);
  // The minimum size prevents a truncated record from passing the check.
  if (released.lines.size < 1_000) console.log(`${record} has only ${released.lines.size} lines`);
  process.exitCode = problems.length === 0 && released.lines.size >= 1_000 ? 0 : 1;
}
