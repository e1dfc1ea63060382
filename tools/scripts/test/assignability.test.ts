import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { releaseFolder } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { findUnassignable } from "../check/assignability.mjs";

type Edit = readonly [file: string, before: string | RegExp, after: string];

// The declarations of a release never change, so the edits below keep matching.
const release = releaseFolder("0.4.0") ?? "";

/** Returns what the check reports about an edited copy of the release's core. */
function problemsAfter(...edits: readonly Edit[]): string {
  const home = mkdtempSync(join(tmpdir(), "dlock-api-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  for (const path of ["packages/core/package.json", "packages/core/dist"]) {
    cpSync(join(release, path), join(home, path), { recursive: true, filter: (file) => !/(?:js|map)$/.test(file) });
  }
  for (const [file, before, after] of edits) {
    const path = join(home, "packages/core/dist", `${file}.d.ts`);
    const text = readFileSync(path, "utf8");
    expect(text).toMatch(before);
    writeFileSync(path, text.replace(before, after));
  }
  return findUnassignable(home, release).join("\n");
}

describe.runIf(release)("the API check", () => {
  test.for<readonly [what: string, edit: Edit, message: RegExp]>([
    ["a wider result", ["api/locks", "): Promise<Lock>;", "): Promise<Lock | undefined>;"], /acquire\(/],
    [
      "an optional and wider member of a result",
      ["api/lock", "fencingToken: FencingToken", "fencingToken?: FencingToken | string"],
      /fencingToken/,
    ],
    ["a new required argument", ["api/lock", /release\(\):/g, "release(reason: string):"], /too few arguments/],
    ["a removed member", ["api/lock", "certainFor(): number;", ""], /'certainFor' is missing/],
    ["a new required member of Locks", ["api/locks", "interface Locks {", "$& count(): number;"], /'count' is missing/],
    [
      "a wider result of a generic overload",
      ["api/locks", "Promise<Result>;", "Promise<Result | undefined>;"],
      /Locks\.withLock/,
    ],
    [
      "a narrower alternative of a union",
      ["contract/claim", "interface SessionClaim extends BaseClaim {", "$& id: string;"],
      /Claim no longer accepts/,
    ],
    ["a wider request to adapters", ["contract/claim-request", "key: string", "$& | number"], /ClaimRequest/],
    ["an optional member of an event", ["api/events", "remaining: number", "remaining?: number"], /remaining/],
  ])("rejects %s", ([, edit, message]) => {
    expect(problemsAfter(edit)).toMatch(message);
  });

  test("accepts optional members and arguments, wider inputs, new exports and new members of classes", () => {
    const problems = problemsAfter(
      ["api/locks", "interface Locks {", "$& count?(): number;"],
      ["api/lock", "interface Lock {", "$& readonly since?: number;"],
      ["api/lock", /release\(\):/g, "release(reason?: string):"],
      ["api/lock", "extend(ttl?: number)", "extend(ttl?: number | string)"],
      ["api/options", "waitTimeout?: number", "$& | string"],
      ["index", /^export /m, "export declare function added(): void;\n$&"],
      ["errors/errors", /class LockLostError .*\{/, "$& readonly since: number;"],
    );
    expect(problems).toBe("");
  });
});
