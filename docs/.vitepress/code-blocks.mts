import type { MarkdownRenderer } from "vitepress";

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
