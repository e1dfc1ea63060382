// The sidebar follows the index pages of the manual, and each label is the title of its page.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import type { DefaultTheme } from "vitepress";
import { addressOf } from "./repository-links.mts";

const inRepository = (path: string) => new URL(`../../${path}`, import.meta.url);
const read = (path: string) => readFileSync(inRepository(path), "utf8");

function item(path: string): DefaultTheme.SidebarItem {
  const [, title] = /^# (.+)$/m.exec(read(path)) ?? [];
  if (title === undefined) throw new Error(`${path} has no title`);
  return { text: title.replaceAll("`", ""), link: addressOf(path).replace(/(?:(?<=\/)index)?\.md$/, "") };
}

/** Returns the page that each table row or list item of an index starts with. */
function pagesIn(index: string, text: string = read(index)): string[] {
  const links = text.matchAll(/^[|-] +\[[^\]]+\]\(([^)#]+\.md)\)/gm);
  return Array.from(links, ([, link = ""]) => posix.join(posix.dirname(index), link));
}

/** Returns a collapsed group with the pages that an index lists from its own folder. */
function folder(index: string): DefaultTheme.SidebarItem {
  const pages = pagesIn(index).filter((path) => path.startsWith(posix.dirname(index)));
  return { ...item(index), collapsed: true, items: pages.map(item) };
}

const manual = "docs/README.md";
const recipes = "docs/recipes/README.md";
const api = "docs/api/README.md";
const listed = pagesIn(manual);

const sections = read(manual)
  .split(/^## /m)
  .slice(1)
  .map((section) => ({
    text: section.slice(0, section.indexOf("\n")),
    items: pagesIn(manual, section)
      .filter((path) => path !== api)
      .map((path) => (path === recipes ? folder(path) : item(path))),
  }));

const packages = readdirSync(inRepository("packages"))
  .filter((name) => !(JSON.parse(read(`packages/${name}/package.json`)) as { private?: boolean }).private)
  .map((name) => `packages/${name}/README.md`)
  .filter((path) => existsSync(inRepository(path)) && !listed.includes(path));

export const sidebar: DefaultTheme.SidebarMulti = {
  "/": [
    { items: [{ ...item("README.md"), text: "Overview" }, item(manual), item(api)] },
    ...sections,
    { text: "Packages", collapsed: true, items: packages.map(item) },
  ],
  // Below the manual's pages, the entry points would be off the screen.
  "/docs/api/": [{ ...item(api), items: pagesIn(api).map(item) }, { items: [item(manual)] }],
};
