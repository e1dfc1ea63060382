// Asks the compiler whether today's entry points can stand in for those of a release. Unlike the list in released.txt,
// the compiler knows which way a value flows: an option may accept more than before, but a result may not get wider.
import { join } from "node:path";
import { compilerOptions, entryPoints, ts } from "./entry-points.mjs";

const ownFile = /\/packages\/\w+\/(?:dist\/|package\.json$)/;

/**
 * Returns a message for each entry point and each overload that is not assignable to the released one.
 *
 * @param {string} home The folder with today's built `packages`.
 * @param {string} releaseHome The folder with those of the release.
 * @returns {string[]}
 */
export function findUnassignable(home, releaseHome) {
  const todayFiles = new Map(entryPoints(home));
  // The comparison with released.txt reports an entry point that is gone.
  const entries = entryPoints(releaseHome)
    .filter(([name]) => todayFiles.has(name))
    .map(([name, released], index) => ({
      name,
      released,
      today: todayFiles.get(name),
      assertion: join(home, `assertion-${index}.mts`),
    }));
  const program = compile(entries, releaseHome);
  const problems = entries.flatMap((entry) => [
    ...program
      .getSemanticDiagnostics(program.getSourceFile(entry.assertion))
      .map(({ messageText }) => `incompatible: ${entry.name}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`),
    ...findUnassignableOverloads(program, entry),
    ...findNarrowerUnions(program, entry),
  ]);
  return problems.map((problem) =>
    problem
      .replaceAll(releaseHome, "released")
      .replaceAll(home, "today")
      .replaceAll(/, \{ with: .*?\} \}/g, ""),
  );
}

/** Returns one program with both versions, and a file for each entry point that assigns today's to the released one. */
function compile(entries, releaseHome) {
  const moduleType = (file) => `typeof import(${JSON.stringify(file.replace(/d\.ts$/, "js"))})`;
  const assertions = new Map(
    entries.map(({ assertion, today, released }) => [
      assertion,
      `declare const today: ${moduleType(today)}; export const released: ${moduleType(released)} = today;`,
    ]),
  );
  const releasedMembers = readClassMembers(releaseHome);
  const host = ts.createCompilerHost(compilerOptions);
  host.readFile = (file) => {
    const text = assertions.get(file) ?? ts.sys.readFile(file);
    if (!ownFile.test(file)) return text;
    // The compiler would load only one of two packages with the same name and version.
    if (file.endsWith("package.json")) return JSON.stringify({ ...JSON.parse(text), version: undefined });
    return makeComparable(file.includes("/dist/contract/") ? makeMethodsStrict(text) : text, releasedMembers);
  };
  return ts.createProgram([...assertions.keys()], compilerOptions, host);
}

/** Returns the names of the members of each class and of its base class, by the name of the class. */
function readClassMembers(home) {
  const members = new Map();
  const baseClasses = new Map();
  for (const file of ts.sys.readDirectory(join(home, "packages"), [".d.ts"], ["*/dist/cjs"], ["*/dist"])) {
    for (const node of parseClasses(ts.sys.readFile(file))) {
      const names = node.members.map((member) => member.name?.getText());
      members.set(node.name.text, [...(members.get(node.name.text) ?? []), ...names]);
      const base = node.heritageClauses?.find(({ token }) => token === ts.SyntaxKind.ExtendsKeyword)?.types[0];
      if (base !== undefined) baseClasses.set(node, base.expression.getText());
    }
  }
  for (const [node, base] of baseClasses) members.get(node.name.text).push(...(members.get(base) ?? []));
  return members;
}

/**
 * Removes the differences that exist only because two versions meet in one program. Private members, protected members
 * and unique symbols never match their copies. A new member of a class would make the released class an invalid
 * argument, although a real program passes today's class. Conditional types match only if they are identical, so
 * `TransactionOf` could not gain a library.
 */
function makeComparable(text, releasedMembers) {
  const hidden = parseClasses(text).flatMap((node) =>
    node.members.filter((member) => {
      const flags = ts.getCombinedModifierFlags(member);
      if (member.name === undefined || flags & ts.ModifierFlags.Abstract) return false;
      const isNew = releasedMembers.get(node.name.text)?.includes(member.name.getText()) === false;
      return isNew || ts.isPrivateIdentifier(member.name) || flags & ts.ModifierFlags.Private;
    }),
  );
  return hidden
    .reduceRight((rest, { pos, end }) => rest.slice(0, pos) + rest.slice(end), text)
    .replaceAll(/^ +protected (?!constructor)/gm, "")
    .replace("type TransactionOf<", "type TransactionOf<Library> = any; type Uncompared<")
    .replaceAll(/(\w+): unique symbol/g, '$1: "$1"');
}

/**
 * The compiler lets the parameters of a method get wider. That suits the methods that users call, but breaks an adapter,
 * which implements those of the contract. As properties, they are compared strictly.
 */
function makeMethodsStrict(text) {
  return text.replaceAll(/^( +\w+\??)(\(.*\)): /gm, "$1: $2 => ");
}

function parseClasses(text) {
  if (!text.includes("class ")) return [];
  return ts.createSourceFile("file.d.ts", text, ts.ScriptTarget.Latest, true).statements.filter(ts.isClassDeclaration);
}

/**
 * The compiler replaces type parameters with `any` when it compares overloaded functions, and would miss a `withLock`
 * that returns `Result | undefined`. It is exact for single signatures, so this compares the overloads one by one.
 */
function findUnassignableOverloads(program, entry) {
  const checker = program.getTypeChecker();
  const [released, today] = [entry.released, entry.today].map((file) =>
    signaturesOf(checker, program.getSourceFile(file)),
  );
  const asFunction = (signature) => checker.createAnonymousType(undefined, new Map(), [signature], [], []);
  return [...released].flatMap(([name, signatures]) => {
    const candidates = today.get(name) ?? [];
    if (signatures.length < 2 && candidates.length < 2) return [];
    return signatures
      .filter((signature) => signature.typeParameters !== undefined)
      .filter(
        (signature) => !candidates.some((each) => checker.isTypeAssignableTo(asFunction(each), asFunction(signature))),
      )
      .map(
        (signature) =>
          `incompatible: ${entry.name}: no overload matches ${name}${checker.signatureToString(signature)}`,
      );
  });
}

/** A union may gain an alternative, but has to accept each released one. */
function findNarrowerUnions(program, entry) {
  const checker = program.getTypeChecker();
  const [released, today] = [entry.released, entry.today].map((file) => {
    const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
    return new Map(symbols.map((symbol) => [symbol.name, checker.getDeclaredTypeOfSymbol(symbol)]));
  });
  return [...released]
    .filter(([name, type]) => type.isUnion() && type.aliasTypeArguments === undefined && today.has(name))
    .filter(([name, type]) => !checker.isTypeAssignableTo(type, today.get(name)))
    .map(([name]) => `incompatible: ${entry.name}: ${name} no longer accepts each released alternative`);
}

/** Returns the call signatures of a module's functions, and of the methods of its types, by name. */
function signaturesOf(checker, file) {
  const signatures = new Map();
  const callSignaturesOf = (symbol) => checker.getTypeOfSymbol(symbol).getNonNullableType().getCallSignatures();
  for (const symbol of checker.getExportsOfModule(checker.getSymbolAtLocation(file))) {
    signatures.set(symbol.name, callSignaturesOf(symbol));
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    for (const member of type.getProperties()) {
      const methods = callSignaturesOf(member).map((method) => withOuterTypeParameters(checker, method, type));
      signatures.set(`${symbol.name}.${member.name}`, methods);
    }
  }
  return signatures;
}

/**
 * Makes a generic method generic in the type parameters of its interface too. The compiler would otherwise take those of
 * the two versions for unrelated types, and reject a method that has not changed.
 */
function withOuterTypeParameters(checker, method, { typeParameters: outer }) {
  if (outer === undefined || method.typeParameters === undefined) return method;
  return checker.createSignature(
    method.declaration,
    [...outer, ...method.typeParameters],
    method.thisParameter,
    method.parameters,
    method.getReturnType(),
    checker.getTypePredicateOfSignature(method),
    method.minArgumentCount,
    method.flags,
  );
}
