import { join } from "node:path";
import ts from "typescript-5";
import { expect, test } from "vitest";

const commonOfVersion4 = `
import { EventEmitter, once } from "node:events";
declare const client: Redlock.CompatibleRedisClient;
const lockScript: Redlock.LockScriptFunction = (script) => script.trim();
const options: Redlock.Options = { retryCount: 0, retryDelay: undefined, lockScript };
const redlock: Redlock = new Redlock([client], options);
const emitter: EventEmitter = redlock.on("clientError", (error) => error.message).setMaxListeners(0);
void once(redlock, "clientError");
const done: Redlock.Callback<Redlock.Lock> = (error, lock) => error.message ?? lock?.value;
redlock.lock(["a"], 1000, done);
redlock.acquire("a", 1000).then((lock) => lock.extend(lock.attempts + redlock.retryCount)).then((lock) => lock.resource.length);
const rebuilt: Redlock.Lock = new Redlock.Lock(redlock, "a", null, 0, 1);
const ended: Promise<void>[] = [rebuilt.unlock((error) => error), redlock.release(rebuilt), redlock.quit()];
const attempts = (error: unknown): number => (error instanceof Redlock.LockError ? error.attempts : redlock.servers.length);
const last: Redlock.LockError = new redlock.LockError("busy");
class Logged extends Redlock {
  override unlock(lock: Redlock.Lock) { return super.unlock(lock); }
}
// @ts-expect-error The types are not any.
redlock.lock("a", 1000).then((lock) => lock.missing);
`;
const bluebirdOfVersion4 = `
import Bluebird = require("bluebird");
const pending: Bluebird<Redlock.Lock> = redlock.lock("a", 1000).tap((lock) => lock.value);
pending.catch(Redlock.LockError, (error) => error.attempts).done();
Bluebird.using(redlock.disposer("a", 1000, (error) => error.message), (lock) => lock.extend(1000));
`;
const namedOfVersion4 = `
import Redlock, { Lock, LockError, type Options, type Callback } from "LIBRARY";
const named: Options = {};
const isLock = (value: unknown): value is Lock | LockError => value instanceof Lock || value instanceof LockError;
${commonOfVersion4}`;

const version5 = `
import { EventEmitter } from "node:events";
import { Cluster, Redis } from "ioredis";
import Redlock, { ExecutionError, type ExecutionResult, Lock, type RedlockAbortSignal, ResourceLockedError, type Settings } from "LIBRARY";
const settings: Partial<Settings> = { retryCount: 0 };
const redlock: Redlock = new Redlock([new Redis(), new Cluster([])], settings, { acquireScript: (script) => script });
const emitter: EventEmitter = redlock.on("error", (error) => error instanceof ResourceLockedError || error.message);
for (const client of redlock.clients) client.disconnect();
export async function work(lock: Lock): Promise<ExecutionResult> {
  const owner: Redlock = lock.redlock;
  const stats = await Promise.all(lock.attempts.map((attempt) => attempt));
  for (const [client, error] of stats[lock.attempts.length - 1].votesAgainst) console.log(client.status, error.message);
  const count: number = await owner.using(["a"], 1000, settings, async (signal: RedlockAbortSignal) => {
    const platform: AbortSignal = signal;
    throw signal.error ?? new ExecutionError("lost", lock.attempts);
  });
  // @ts-expect-error The types are not any.
  lock.missing;
  return new Lock(redlock, lock.resources, lock.value, [], lock.expiration).release();
}`;

/** Most of a compilation is parsing the types of Node and of the libraries, which are the same each time. */
const parsed = new Map<string, ts.SourceFile | undefined>();

/** Compiles programs, given by file name, that import `library`. Returns the errors. `hidden` matches files that count as not installed. */
function errorsOf(
  library: string,
  programs: Record<string, string>,
  options: ts.CompilerOptions = {},
  hidden = /^$/,
): string[] {
  const texts = new Map(
    Object.entries(programs).map(([file, text]) => [
      join(import.meta.dirname, file),
      text.replaceAll("LIBRARY", library),
    ]),
  );
  const all = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    module: ts.ModuleKind.Node16,
    lib: ["lib.es2022.d.ts"],
    types: ["node"],
    ...options,
  };
  const host = ts.createCompilerHost(all);
  host.getCurrentDirectory = () => import.meta.dirname;
  host.readFile = (file) => texts.get(file) ?? ts.sys.readFile(file);
  host.fileExists = (file) => texts.has(file) || (!hidden.test(file) && ts.sys.fileExists(file));
  const parse = host.getSourceFile.bind(host);
  host.getSourceFile = (file, version) =>
    texts.has(file) ? parse(file, version) : parsed.getOrInsertComputed(file, () => parse(file, version));
  const program = ts.createProgram([...texts.keys()], all, host);
  return ts.getPreEmitDiagnostics(program).map((diagnostic) => ts.formatDiagnostic(diagnostic, host));
}

test.each(["redlock-4", "@dlock/redis/redlock4"])("programs for @types/redlock 4 compile with %s", (library) => {
  const programs = {
    "required.cts": `import Redlock = require("LIBRARY");${commonOfVersion4}${bluebirdOfVersion4}`,
    "named.cts": namedOfVersion4,
    "default.mts": `import Redlock from "LIBRARY";${commonOfVersion4}${bluebirdOfVersion4}`,
  };
  expect(errorsOf(library, programs)).toEqual([]);
});

test("without @types/bluebird, the promises of version 4 have the type of native ones", () => {
  expect(errorsOf("@dlock/redis/redlock4", { "named.mts": namedOfVersion4 }, {}, /@types.bluebird/)).toEqual([]);
});

test.each(["redlock-5", "@dlock/redis/redlock"])("a program for redlock 5 compiles with %s", (library) => {
  // The exports of redlock 5 have no condition for its types.
  const paths = { "redlock-5": [join(import.meta.dirname, "../../node_modules/redlock-5/dist/index.d.ts")] };
  const ioredis = [join(import.meta.dirname, "../../node_modules/ioredis/built/index.d.ts")];
  expect(errorsOf(library, { "five.mts": version5 }, { paths: { ...paths, ioredis } })).toEqual([]);
});

test("a CommonJS program for redlock 5 compiles", () => {
  expect(errorsOf("@dlock/redis/redlock", { "five.cts": version5 })).toEqual([]);
});
