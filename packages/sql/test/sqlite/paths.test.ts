import { execFile, fork } from "node:child_process";
import { chmodSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { createLocks, LockConfigError } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";
import { nextMessage, skipIfStuckAsRoot } from "../helpers/other-users.js";
import { connect, directory, open } from "../helpers/store.js";

test("a path that cannot be a database is rejected on first use, with advice", async () => {
  const root = directory();
  writeFileSync(join(root, "text"), "This is no database, and long enough to be looked at as one.".repeat(20));
  for (const [name, accepted] of [
    ["missing/locks.db", `a file in a directory that exists, which ${join(root, "missing")} does not`],
    ["text/locks.db", "a file in a directory that exists"],
    ["", "is a directory"],
    ["text", "an SQLite database, or no file yet"],
  ] as const) {
    const filename = join(root, name);
    const refused = open(filename).connect();
    await expect(refused).rejects.toThrow(LockConfigError);
    await expect(refused).rejects.toMatchObject({
      field: "filename",
      value: filename,
      cause: expect.any(Error) as Error,
    });
    await expect(refused).rejects.toThrow(accepted);
  }
});

// Windows has no /dev/null.
test.skipIf(process.platform === "win32")(
  "a device is rejected, because SQLite would report it as locked forever",
  async () => {
    await expect(open("/dev/null").connect()).rejects.toThrow(
      /filename: "\/dev\/null" is not accepted; expected a file/,
    );
  },
);

test("the error reaches the caller of the lock, and names the url", async () => {
  const locks = await createLocks("sqlite:/nowhere/locks.db");
  onTestFinished(() => locks.close());
  const calls = [locks.acquire("key"), locks.tryAcquire("key"), locks.inspect("key")];
  const refusal = { code: "LOCK_CONFIG", field: "url", value: resolve("/nowhere/locks.db") };
  await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject(refusal)));
  await expect(createLocks("sqlite:/nowhere/locks.db", { connect: true })).rejects.toThrow(LockConfigError);
});

test.runIf(process.platform === "win32")("the slashes before a drive letter do not change the file", async () => {
  const file = join(directory(), "locks.db");
  await using holder = await createLocks(`sqlite:${file}`);
  await holder.acquire("key");
  for (const slashes of ["/", "//", "///"]) {
    await using other = await createLocks(`sqlite:${slashes}${file.replaceAll("\\", "/")}`);
    expect(await other.tryAcquire("key")).toBeUndefined();
  }
});

test.skipIf(process.platform === "win32")("a drive letter is the name of a directory on other systems", async () => {
  const opening = createLocks("sqlite:///C:/data/locks.db", { connect: true });
  await expect(opening).rejects.toMatchObject({ value: "/C:/data/locks.db" });
});

test("a path that has been fixed works without a new provider", async () => {
  const root = directory();
  const provider = open(join(root, "later", "locks.db"));
  await expect(provider.connect()).rejects.toThrow(LockConfigError);
  mkdirSync(join(root, "later"));
  await provider.connect();
});

// Windows cannot rename a directory that has an open file.
test.skipIf(process.platform === "win32")(
  "a briefly missing directory, as during a deployment, is retried",
  async () => {
    const root = directory();
    mkdirSync(join(root, "current"));
    const locks = await createLocks(`sqlite:${join(root, "current", "locks.db")}`);
    onTestFinished(() => locks.close());
    await locks.withLock("key", () => {});
    renameSync(join(root, "current"), join(root, "last"));
    const failed = new Promise<void>((done) => void locks.on("backendFailed", () => done()));
    const waiting = locks.withLock("key", () => "held");
    await failed;
    mkdirSync(join(root, "current"));
    expect(await waiting).toBe("held");
  },
);

// Windows has no such limit for a process, and no shell that sets it.
test.skipIf(process.platform === "win32")("a process without a free file descriptor waits for one", async () => {
  const program = `
    import { closeSync, openSync } from "node:fs";
    import { createLocks } from "@dlock/core";
    const locks = await createLocks("sqlite:${join(directory(), "locks.db")}");
    await import("@dlock/sql");
    const files = [];
    // Until there is none left.
    try { for (;;) files.push(openSync("/dev/null")); } catch {}
    locks.on("backendFailed", () => files.splice(0).forEach((file) => closeSync(file)));
    console.log(await locks.withLock("key", () => "held"));
    await locks.close();
  `;
  const args = ["-c", `ulimit -n 256; exec "$0" --input-type=module -e "$1"`, process.execPath, program];
  const { stdout } = await promisify(execFile)("sh", args, { cwd: import.meta.dirname, timeout: 60_000 });
  expect(stdout).toBe("held\n");
});

// Windows has no POSIX permissions.
test.skipIf(process.platform === "win32")("read-only files and directories are refused", async (context) => {
  skipIfStuckAsRoot(context);
  const root = directory();
  chmodSync(root, 0o755);
  const at = (name: string, mode: number): string => {
    mkdirSync(join(root, name));
    const file = join(root, name, "locks.db");
    const other = connect(file);
    other.exec(name.includes("wal") ? "PRAGMA journal_mode = WAL; CREATE TABLE t (a)" : "CREATE TABLE t (a)");
    other.close();
    chmodSync(file, 0o444);
    chmodSync(join(root, name), mode);
    return file;
  };
  mkdirSync(join(root, "empty"), { mode: 0o555 });
  mkdirSync(join(root, "open"));
  chmodSync(join(root, "open"), 0o777);
  onTestFinished(() => ["empty", "a", "a-wal"].forEach((name) => chmodSync(join(root, name), 0o755)));
  const files = [
    join(root, "empty", "locks.db"),
    at("a", 0o555),
    at("a-wal", 0o555),
    at("b", 0o777),
    at("b-wal", 0o777),
    join(root, "open", "locks.db"),
  ];
  const child = fork(new URL("../child/as-nobody.mjs", import.meta.url), files, { execArgv: [] });
  const answers = await nextMessage(child);
  const refused = (file: string, accepted: string, cause = false) => ({
    code: "LOCK_CONFIG",
    field: "filename",
    message: `filename: ${JSON.stringify(file.length > 60 ? `${file.slice(0, 57)}…` : file)} is not accepted; expected ${accepted}`,
    cause,
  });
  const keepsFiles = (file: string, cause?: boolean) =>
    refused(file, `a directory that this process may write to: SQLite keeps files beside ${file}`, cause);
  const [inEmpty = "", readOnly = "", readOnlyWal = "", file = "", walFile = ""] = files;
  expect(answers).toEqual([
    // SQLite detects this itself, and the existing file is not touched.
    keepsFiles(inEmpty, true),
    keepsFiles(readOnly),
    keepsFiles(readOnlyWal),
    ...[file, walFile].map((path) =>
      refused(path, `a file that this process may read and write, which ${path} is not`),
    ),
    expect.stringMatching(/^\d+$/),
  ]);
});
