import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitepress";
import { replaceLinks } from "../../tools/scripts/replace-links.mjs";
import { highlightOnce, highlightToTheEnd } from "./code-blocks.mts";
import { labelCells } from "./label-cells.mts";
import { packageManagerTabs } from "./package-manager-tabs.mts";
import { repository, repositoryLinks } from "./repository-links.mts";
import { searchRank } from "./search-rank.mts";
import { sidebar } from "./sidebar.mts";

/** Returns the first sentences of a page without their marks: search engines show them. */
function firstParagraph(text: string): string {
  const prose = text.replaceAll(/^```[^]*?^```$/gm, "");
  const paragraph = prose.split(/\n{2,}/).find((block) => /^[\w`[*]/.test(block)) ?? "";
  // VitePress does not escape the description, so a double quote would end its attribute.
  return replaceLinks(paragraph, (label) => label)
    .replaceAll('"', "'")
    .replaceAll(/[`*_]|\s+/g, (mark) => (mark.trim() === "" ? " " : ""));
}

/** Returns the levels of headings that the outline of a page shows: as many as fit on a screen. */
function outlineOf(text: string): [number, number] {
  const fits = (text.match(/^#{2,3} /gm) ?? []).length <= 20;
  return [2, fits ? 3 : 2];
}

/** Makes the same anchors as GitHub, where people read these pages too. */
const slugify = (heading: string) =>
  heading
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{M}\p{N}\p{Pc}\- ]/gu, "")
    .replaceAll(" ", "-");

const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><path d="M5 7V5a3 3 0 0 1 6 0v2" fill="none" stroke="#3451b2" stroke-width="2"/><rect x="3" y="7" width="10" height="8" rx="2" fill="#3451b2"/></svg>`;

export default defineConfig({
  title: "dlock",
  description:
    "Distributed locks for Node and TypeScript: one API over Redis, PostgreSQL, MySQL, MongoDB, ZooKeeper and SQLite",
  // The pages are those of the repository: there is no second copy of any text.
  srcDir: "..",
  srcExclude: ["**/node_modules/**", ".github/**", ".changeset/**", "packages/core/errors.md"],
  rewrites: {
    "docs/site/home.md": "index.md",
    "README.md": "overview.md",
    ":folder(.*)/README.md": ":folder/index.md",
  },
  outDir: "dist",
  cleanUrls: true,
  head: [["link", { rel: "icon", href: `data:image/svg+xml,${encodeURIComponent(icon)}` }]],
  markdown: {
    anchor: { slugify },
    shikiSetup: highlightToTheEnd,
    config: (md) => {
      repositoryLinks(md);
      highlightOnce(md);
      packageManagerTabs(md);
      labelCells(md);
    },
  },
  // The pages lie outside of this package, which alone has Vue.
  vite: {
    resolve: { dedupe: ["vue"], alias: { vue: fileURLToPath(new URL("../node_modules/vue", import.meta.url)) } },
    plugins: [
      {
        // Vite looks for these from the root of the repository, where pnpm does not link VitePress, and warns of each.
        name: "without-unresolvable-prebundling",
        enforce: "post",
        config({ optimizeDeps }) {
          if (optimizeDeps?.include === undefined) return;
          optimizeDeps.include = optimizeDeps.include.filter((id) => !id.startsWith("vitepress > "));
        },
      },
    ],
  },
  transformPageData: ({ filePath, frontmatter }) => {
    if (frontmatter["layout"] === "home") return {};
    const text = readFileSync(new URL(`../../${filePath}`, import.meta.url), "utf8");
    // Readers of the API reference look for one name or method, so its outline lists them all and scrolls.
    const layout = filePath.startsWith("docs/api/")
      ? { outline: [2, 4], pageClass: "api" }
      : { outline: outlineOf(text) };
    return { description: firstParagraph(text), frontmatter: { ...frontmatter, ...layout } };
  },
  themeConfig: {
    search: { provider: "local", options: { miniSearch: { searchOptions: { boostDocument: searchRank } } } },
    ...(repository !== undefined && { socialLinks: [{ icon: "github", link: repository }] }),
    nav: [
      { text: "Getting started", link: "/docs/getting-started" },
      { text: "Manual", link: "/docs/" },
      { text: "API", link: "/docs/api/", activeMatch: "^/docs/api/" },
      { text: "Errors", link: "/docs/errors" },
    ],
    sidebar,
  },
});
