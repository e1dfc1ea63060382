import { expect, test } from "vitest";
import { parseChangeset, readChangesets, releaseNotes } from "../release/changesets.mjs";

const changeset = (body: string) =>
  parseChangeset("a.md", `---\n"@dlock/sql": patch\n"@dlock/mongodb": minor\n---\n\n${body}\n`);

test("release notes begin with safety, and each line names its packages", () => {
  expect(releaseNotes([changeset("Fixed: one.\nSafety: two.")])).toBe(
    "### Safety\n\n- **sql, mongodb:** two.\n\n### Fixed\n\n- **sql, mongodb:** one.\n\n",
  );
});

test.each(["A change.", "New: a change.", "Fixed: a change.\n\nIts story."])("%j is refused", (body) => {
  expect(() => changeset(body)).toThrow("a.md: begin each line with one of Safety, Added, Changed, Fixed");
});

test("the pending changesets are valid", () => {
  expect(() => readChangesets(`${import.meta.dirname}/../../../.changeset`)).not.toThrow();
});
