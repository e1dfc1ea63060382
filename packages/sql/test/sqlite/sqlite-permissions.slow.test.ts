import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isOpenToAll, SmallDisk } from "@dlock/testbed";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { canSwitchUser, nextMessage, skipIfStuckAsRoot } from "../helpers/other-users.js";
import { connect } from "../helpers/store.js";

/**
 * Root bypasses permissions, so it runs the test as two other users. Otherwise, one user revokes its own permissions.
 */
const switchesUsers = canSwitchUser();
const [owner, stranger] = switchesUsers ? [65_533, 65_534] : [undefined, undefined];

type Call = "take" | "hold" | "connect" | "inspect" | "forceRelease" | "createSchema" | "close";

class User {
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess) {
    this.#child = child;
  }

  /** `groups` lists the user's supplementary groups. */
  static async start(uid: number | undefined, ...groups: readonly number[]): Promise<User> {
    const args = uid === undefined ? [] : [uid, ...groups].map(String);
    const child = fork(new URL("../child/as-user.mjs", import.meta.url), args, { execArgv: [] });
    onTestFinished(() => void child.kill("SIGKILL"));
    await nextMessage(child);
    return new User(child);
  }

  async do(call: Call, file = "", usesKnex = false): Promise<unknown> {
    this.#child.send({ call, file, usesKnex });
    return nextMessage(this.#child);
  }

  async leave(): Promise<void> {
    await this.do("close");
    const over = once(this.#child, "exit");
    this.#child.disconnect();
    await over;
  }

  async die(): Promise<void> {
    const over = once(this.#child, "exit");
    this.#child.kill("SIGKILL");
    await over;
  }
}

/** A path for a file, in a directory that belongs to the owner and is removed after the test. */
function folderOf(mode: number): { readonly folder: string; readonly file: string } {
  const root = mkdtempSync(join(tmpdir(), "dlock-rights-"));
  chmodSync(root, 0o755);
  const folder = join(root, "shared");
  onTestFinished(() => {
    chmodSync(folder, 0o755);
    rmSync(root, { recursive: true, force: true });
  });
  mkdirSync(folder);
  chmodSync(folder, mode);
  return { folder, file: join(folder, "locks.db") };
}

function belongs(path: string): void {
  if (owner !== undefined) chownSync(path, owner, owner);
}

const contents = (folder: string) => readdirSync(folder).sort();

const refusal = (file: string, said: RegExp | string) => ({
  name: "LockConfigError",
  code: "LOCK_CONFIG",
  value: file,
  message: typeof said === "string" ? expect.stringContaining(said) : expect.stringMatching(said),
});

const calls = ["take", "connect", "inspect", "forceRelease", "createSchema"] as const;

/** False if the repository or Node is in a directory private to root, where the other two users could not run it. */
const canRun = !switchesUsers || isOpenToAll(import.meta.dirname, process.execPath);

describe.skipIf(process.platform === "win32" || !canRun)("a user who may not write", () => {
  beforeEach(skipIfStuckAsRoot);

  test.each(["whose owner left", "whose owner died", "whose owner holds a lock in it"])(
    "a file %s is refused, and its owner goes on",
    async (state) => {
      const { folder, file } = folderOf(0o777);
      const [one, two] = await Promise.all([User.start(owner), User.start(stranger)]);
      expect(await one.do("take", file)).toBe("taken");
      const holds = state.includes("holds");
      if (holds) expect(await one.do("hold", file)).toBe("held");
      else await (state.includes("died") ? one.die() : one.leave());
      if (!switchesUsers) chmodSync(file, 0o444);
      const before = contents(folder);
      for (const call of calls) {
        for (const usesKnex of [false, true]) {
          expect([call, usesKnex, await two.do(call, file, usesKnex)]).toMatchObject([
            call,
            usesKnex,
            refusal(file, `a file that this process may read and write, which ${file} is not`),
          ]);
        }
      }
      expect(contents(folder)).toEqual(before);
      await two.do("close");
      expect(contents(folder)).toEqual(before);
      if (!switchesUsers) chmodSync(file, 0o644);
      const three = await User.start(owner);
      // Only the hold, if there is one, keeps them out. The file permissions do not.
      expect(await three.do("take", file)).toBe(holds ? "not free" : "taken");
      if (holds) expect(await one.do("connect", file)).toBe("done");
    },
  );

  test.each([0o644, 0o444, 0o400, 0o640, 0o200])(
    "a database in another journal mode, with permissions %o, stays in that mode",
    async (mode) => {
      const { folder, file } = folderOf(0o777);
      const other = connect(file);
      other.exec("CREATE TABLE theirs (a)");
      other.close();
      belongs(file);
      const before = readFileSync(file);
      chmodSync(file, switchesUsers ? mode : mode & 0o444);
      const two = await User.start(stranger);
      for (const call of calls) expect(await two.do(call, file)).toMatchObject(refusal(file, file));
      await two.do("close");
      expect(contents(folder)).toEqual(["locks.db"]);
      chmodSync(file, 0o644);
      expect(readFileSync(file)).toEqual(before);
      const one = await User.start(owner);
      expect(await one.do("take", file)).toBe("taken");
    },
  );

  test("a directory in which other users may not create files is named, whether or not the file exists", async () => {
    const { folder, file } = folderOf(0o777);
    const one = await User.start(owner);
    expect(await one.do("take", file)).toBe("taken");
    await one.leave();
    if (switchesUsers) chmodSync(file, 0o666);
    belongs(folder);
    chmodSync(folder, switchesUsers ? 0o755 : 0o555);
    const before = contents(folder);
    const two = await User.start(stranger);
    for (const path of [file, join(folder, "missing.db")]) {
      for (const call of calls) {
        expect(await two.do(call, path)).toMatchObject(
          refusal(path, `a directory that this process may write to: SQLite keeps files beside ${path}`),
        );
      }
    }
    await two.do("close");
    expect(contents(folder)).toEqual(before);
    chmodSync(folder, 0o755);
    expect(await (await User.start(owner)).do("take", file)).toBe("taken");
  });

  // This needs two users, and only root can switch users.
  test.runIf(switchesUsers)("a world-writable file in a directory with the sticky bit", async () => {
    const { folder, file } = folderOf(0o1777);
    const [one, two] = await Promise.all([User.start(owner), User.start(stranger)]);
    expect(await one.do("take", file)).toBe("taken");
    await one.leave();
    chmodSync(file, 0o666);
    const before = contents(folder);
    for (const call of calls) {
      expect(await two.do(call, file)).toMatchObject(refusal(file, `SQLite keeps files beside ${file}`));
    }
    await two.do("close");
    expect(contents(folder)).toEqual(before);
    expect(await (await User.start(owner)).do("take", file)).toBe("taken");
    // The user's own file works.
    expect(await two.do("take", join(folder, "own.db"))).toBe("taken");
  });
});

// This needs two users, and only root can switch users.
describe.runIf(process.getuid?.() === 0)("the WAL files of a shared database", () => {
  beforeEach(skipIfStuckAsRoot);

  const [team, everybody] = [65_532, 0o666];
  const [one, two] = [owner ?? 0, stranger ?? 0];

  test("are named if they lock a user out, until the advice is followed", async () => {
    const { folder, file } = folderOf(0o777);
    const [holder, other] = await Promise.all([User.start(one), User.start(two)]);
    expect(await holder.do("hold", file)).toBe("held");
    const named: string[] = [];
    for (const name of contents(folder)) {
      const answer = await other.do("take", file);
      const [, path = ""] = /which (\S+) is not/.exec((answer as Error).message ?? "") ?? [];
      expect(
        contents(folder).map((each) => join(folder, each)),
        name,
      ).toContain(path);
      named.push(path);
      chmodSync(path, everybody);
    }
    expect(new Set(named)).toEqual(new Set(["", "-wal", "-shm"].map((end) => file + end)));
    expect(await other.do("take", file)).toBe("not free");
  });

  test("are not created with a group that would lock the owner out; the error explains how to share the directory", async () => {
    const { folder, file } = folderOf(0o770);
    chownSync(folder, one, team);
    const first = await User.start(one, team);
    expect(await first.do("take", file)).toBe("taken");
    await first.leave();
    chownSync(file, one, team);
    chmodSync(file, 0o660);
    const second = await User.start(two, team);
    for (const call of calls) expect(await second.do(call, file)).toMatchObject(refusal(file, `chmod g+s ${folder}`));
    expect(contents(folder)).toEqual(["locks.db"]);
    chmodSync(folder, 0o2770);
    expect(await second.do("hold", file)).toBe("held");
    const third = await User.start(one, team);
    expect(await third.do("take", file)).toBe("not free");
    await second.die();
    expect(await third.do("connect", file)).toBe("done");
  });
});

describe("anything that is not a dlock database is left unchanged", () => {
  const junk = (bytes: number) => Buffer.from(Array.from({ length: bytes }, (_, index) => (index * 167 + 91) % 256));
  const files: Readonly<Record<string, (file: string) => void>> = {
    "a text": (file) => writeFileSync(file, "This is no database.\n".repeat(200)),
    "one line": (file) => writeFileSync(file, "locks\n"),
    "some bytes of junk": (file) => writeFileSync(file, junk(100)),
    "pages of junk, as an encrypted database has them": (file) => writeFileSync(file, junk(8_192)),
    "a header with junk behind it": (file) =>
      writeFileSync(file, Buffer.concat([Buffer.from("SQLite format 3\0"), junk(8_176)])),
  };

  test.each(Object.keys(files))("%s", async (kind) => {
    const { folder, file } = folderOf(0o777);
    files[kind]?.(file);
    belongs(file);
    const before = readFileSync(file);
    const one = await User.start(owner);
    for (const call of calls) {
      const answer = await one.do(call, file);
      expect(answer).toMatchObject({ name: expect.stringMatching(/^Lock(Config|Backend)Error$/), cause: true });
      expect((answer as Error).message).toContain(file);
    }
    await one.do("close");
    expect(contents(folder)).toEqual(["locks.db"]);
    expect(readFileSync(file)).toEqual(before);
  });

  test("a directory", async () => {
    const { folder, file } = folderOf(0o777);
    mkdirSync(file);
    belongs(file);
    const one = await User.start(owner);
    for (const call of calls) {
      expect(await one.do(call, file)).toMatchObject(refusal(file, `a file, but ${file} is a directory`));
    }
    await one.do("close");
    expect(contents(folder)).toEqual(["locks.db"]);
    expect(contents(file)).toEqual([]);
  });

  test.each(["theirs", "a later layout of ours"])("a table of the name: %s", async (whose) => {
    const { folder, file } = folderOf(0o777);
    const other = connect(file);
    other.exec(
      whose === "theirs"
        ? "CREATE TABLE dlock_leases (id INTEGER, note TEXT)"
        : "CREATE TABLE dlock_leases (key TEXT, version INTEGER); INSERT INTO dlock_leases VALUES ('', 9)",
    );
    other.close();
    belongs(file);
    const before = readFileSync(file);
    const one = await User.start(owner);
    for (const call of ["take", "connect", "inspect", "forceRelease"] as const) {
      const answer = await one.do(call, file);
      expect(answer).toMatchObject({ code: "LOCK_CONFIG", field: "table", value: "dlock_leases" });
      expect((answer as Error).message).toContain(file);
    }
    await one.do("close");
    expect(contents(folder)).toEqual(["locks.db"]);
    // In its journal mode, too, which stays with the file.
    expect(readFileSync(file)).toEqual(before);
  });
});

test("a full disk is reported with the file name, leaves no lock behind, and is transient", async ({ skip }) => {
  const disk = await SmallDisk.make(512 * 1024);
  // Mounting a file system requires root on Linux.
  if (disk === undefined) return skip("no file system of its own may be mounted here");
  onTestFinished(() => disk.remove());
  chmodSync(disk.path, 0o777);
  const [old, fresh] = [join(disk.path, "old.db"), join(disk.path, "fresh.db")];
  const one = await User.start(owner);
  expect(await one.do("take", old)).toBe("taken");
  await one.do("close");
  for (const file of [old, fresh]) {
    // Fill it each time, because the system may reclaim the space of closed files later.
    disk.fill();
    const answer = await one.do("take", file);
    expect(answer).toMatchObject({ name: "LockBackendError", code: "LOCK_BACKEND", retryable: true });
    expect((answer as Error).message).toContain(file);
  }
  await one.do("close");
  disk.clear();
  const again = await User.start(owner);
  for (const file of [old, fresh]) expect(await again.do("take", file)).toBe("taken");
});
