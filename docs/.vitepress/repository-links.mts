import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type { MarkdownRenderer } from "vitepress";

const root = resolve(import.meta.dirname ?? ".", "../..");
/** The public address of the project, if it has one. */
export const { repository } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { repository?: string };

/** Returns the address of a page on the site. The home page takes the place of the repository's README. */
export function addressOf(page: string): string {
  return page === "README.md" ? "/overview.md" : `/${page.replace(/\/README\.md$/, "/index.md")}`;
}

/** Returns the page on the site for a path in the repository. Any other file has only its public address, if any. */
function siteLink(target: string): string | undefined {
  const [path = "", anchor] = target.split("#");
  if (!existsSync(join(root, path))) throw new Error(`a page links to ${path}, which does not exist`);
  const isFolder = statSync(join(root, path)).isDirectory();
  const page = isFolder ? join(path, "README.md") : path;
  const hash = anchor === undefined ? "" : `#${anchor}`;
  if (page.endsWith(".md") && existsSync(join(root, page))) return addressOf(page) + hash;
  return repository && `${repository}/${isFolder ? "tree" : "blob"}/main/${path}${hash}`;
}

/** Makes links between files of the repository work on the site. */
export function repositoryLinks(md: MarkdownRenderer): void {
  md.core.ruler.push("repository-links", ({ tokens, env }) => {
    // A title in the front matter is rendered on its own, without a page.
    if (env.path === undefined) return;
    const page = relative(root, env.path);
    const inline = tokens.flatMap(({ children }) => children ?? []);
    for (const [index, token] of inline.entries()) {
      const href = token.type === "link_open" ? token.attrGet("href") : null;
      if (href === null || /^(?:[a-z]+:|#|\/)/.test(href)) continue;
      const link = siteLink(join(dirname(page), decodeURI(href)));
      if (link === undefined) {
        // The text of the link stays.
        const close = inline.slice(index).find(({ type }) => type === "link_close");
        for (const tag of [token, close]) Object.assign(tag ?? {}, { type: "text", content: "" });
      } else {
        token.attrSet("href", link);
      }
    }
  });
}
