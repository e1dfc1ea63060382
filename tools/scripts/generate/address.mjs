// Copies the public address of the project from `repository` in the root package.json, such as
// "https://github.com/OWNER/NAME", to the manifests of the packages and to `helpUrl`. Without it they name no address.
// The address also means that the packages are on npm, so the manual then installs them from there.
import { readFileSync } from "node:fs";
import { update } from "./generated-file.mjs";
import { publishedPage } from "./published-page.mjs";
import { writtenPages } from "../check/snippets/printed.mjs";
import { published } from "../build/tarballs.mjs";

const { repository } = JSON.parse(readFileSync("package.json", "utf8"));
if (repository !== undefined && !/^https:\/\/[^/]+\/[\w.-]+\/[\w.-]+(?<!\.git)$/.test(repository)) {
  throw new Error('Write "repository" in package.json as "https://github.com/OWNER/NAME", without ".git".');
}

const errorReference = repository ? `${repository}/blob/main/docs/errors.md` : "dlock:errors.md";
await update("packages/core/src/errors/help-url.ts", (text) =>
  text.replace(/(?<=^const page = ).*;$/m, () => `${JSON.stringify(errorReference)};`),
);

for (const name of published) {
  const directory = `packages/${name}`;
  const links = {
    homepage: repository && `${repository}/tree/main/${directory}#readme`,
    bugs: repository && `${repository}/issues`,
    repository: repository && { type: "git", url: `git+${repository}.git`, directory },
  };
  await update(`${directory}/package.json`, (text) => JSON.stringify({ ...JSON.parse(text), ...links }, null, 2));
}

if (repository) {
  for (const page of writtenPages()) await update(page, publishedPage);
}
