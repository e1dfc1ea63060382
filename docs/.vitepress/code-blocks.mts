import type { MarkdownRenderer } from "vitepress";
import { repository } from "./repository-links.mts";

interface Highlighter {
  codeToHtml(code: string, options: object): string;
}

/** Lets a line take its time: on a busy machine, half of it would stay without colours. */
export function highlightToTheEnd(highlighter: Highlighter): void {
  const codeToHtml = highlighter.codeToHtml.bind(highlighter);
  highlighter.codeToHtml = (code, options) => codeToHtml(code, { ...options, tokenizeTimeLimit: 0 });
}

/** Colours each block once: the page and the search index ask for the same ones, and colouring is a third of a build. */
export function highlightOnce(md: MarkdownRenderer): void {
  const { highlight } = md.options;
  if (!highlight) return;
  const done = new Map<string, string>();
  md.options.highlight = (code, language, attributes) => {
    const key = JSON.stringify([code, language, attributes]);
    const html = done.get(key) ?? highlight(code, language, attributes);
    done.set(key, html);
    return html;
  };
}

/** Links to GitHub for Mermaid drawings, because Mermaid is larger than this site. Without an address, their source shows. */
export function linkDrawings(md: MarkdownRenderer): void {
  if (repository === undefined) return;
  const { fence } = md.renderer.rules;
  md.renderer.rules.fence = (tokens, index, options, env, self) =>
    tokens[index]?.info === "mermaid"
      ? `<p><a href="${repository}/blob/main/${env.relativePath}">See the drawing on GitHub</a></p>\n`
      : (fence?.(tokens, index, options, env, self) ?? "");
}
