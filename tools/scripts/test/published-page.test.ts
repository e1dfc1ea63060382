import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { publishedPage } from "../generate/published-page.mjs";
import { writtenPages } from "../check/snippets/printed.mjs";

const published = (page: string): string => publishedPage(readFileSync(page, "utf8"));

test("no published page says that the packages are not on npm, or installs them from a clone", () => {
  const outdated =
    /^.*(?:not (?:yet )?on npm|published yet|until .* on npm|\$clone|^npm run pack|cd \.\.\/shop|vendor\/|#commit-the-tarballs|#installing-from-git).*/gim;
  const found = writtenPages().flatMap(
    (page) =>
      published(page)
        .match(outdated)
        ?.map((line) => `${page}: ${line}`) ?? [],
  );
  expect(found, "Use one of the forms that published-page.mjs recognizes").toEqual([]);
});

test("the published quick start installs the packages by name", () => {
  expect(published("README.md")).toContain("```sh\nnpm install @dlock/core @dlock/sql\n```");
});

test("a published page of a package without a driver installs only dlock's packages", () => {
  expect(published("packages/zookeeper/README.md")).toContain("```sh\nnpm install @dlock/core @dlock/zookeeper\n```");
});

test("the sentences around a note stay", () => {
  expect(publishedPage("One. The packages are not on npm yet: [see](../a.md#b). Two.")).toBe("One. Two.");
});
