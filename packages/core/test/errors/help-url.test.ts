import { readdirSync, readFileSync } from "node:fs";
import {
  LockBackendError,
  LockClosedError,
  LockConfigError,
  LockDeadlockError,
  LockLostError,
  LockReentryError,
  LockTimeoutError,
} from "@dlock/core";
import { expect, test } from "vitest";

const root = new URL("../../../../", import.meta.url);
const page = readFileSync(new URL("docs/errors.md", root), "utf8");
const explained = [...page.matchAll(/^### ([A-Z_]+)$/gm)].map(([, code = ""]) => code);

const errors = [
  new LockTimeoutError("k", 100),
  new LockLostError("k", "was lost"),
  new LockReentryError("k"),
  new LockDeadlockError(["a", "b"]),
  new LockBackendError("it failed"),
  new LockClosedError(),
  new LockConfigError("ttl", 1, "more"),
];

/** Returns the codes of warnings, and of errors that are not about a lock, in the sources of core and of the adapters. */
function otherCodes(): string[] {
  const folders = ["core", "redis", "sql", "zookeeper", "mongodb", "nestjs"].map(
    (name) => new URL(`packages/${name}/src/`, root),
  );
  const sources = folders.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".ts"))
      .map((name) => readFileSync(new URL(name, folder), "utf8")),
  );
  const codes = sources.flatMap((text) => [
    ...text.matchAll(/(?:\b(?:notice|warnOnce)\(|\bcode(?:: | = ))"([A-Z_]+)"/g),
  ]);
  // A warning of the process has the prefix itself.
  return [...new Set(codes.map(([, code = ""]) => code.replace(/^DLOCK_/, "")))].filter(
    (code) => !errors.some((error) => error.code === code),
  );
}

test("every code has a heading on the page of errors, and no heading is left over", () => {
  const codes = [...errors.map(({ code }) => code), ...otherCodes()];
  expect(explained.toSorted()).toEqual(codes.toSorted());
});

test.each(errors)("the address in $name leads to the heading, and is in its JSON, but not in its message", (error) => {
  expect(error.helpUrl).toBe(`dlock:errors.md#${error.code.toLowerCase()}`);
  expect(JSON.parse(JSON.stringify(error))).toMatchObject({ code: error.code, helpUrl: error.helpUrl });
  expect(new URL(error.helpUrl).hash).toBe(`#${error.code.toLowerCase()}`);
  expect(error.message).not.toContain("errors.md");
});
