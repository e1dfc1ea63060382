const fencedBlock = /^[ \t]*(?<fence>`{3,}|~{3,})[^`\n]*\n[^]*?^[ \t]*\k<fence>/;
/** A span ends with as many backticks as it began with, and within its paragraph. */
const codeSpan = /(?<![`\\])(?<ticks>`+)(?!`)(?:(?!\n\n)[^])+?(?<!`)\k<ticks>(?!`)/;
/** The text of a link may contain code, and that code may contain brackets. */
const link = /\[(?<text>(?:`[^`\n]*`|[^[\]`])+)\]\((?<target>[^)]+)\)/;
const codeOrLink = new RegExp(`${fencedBlock.source}|${codeSpan.source}|${link.source}`, "gm");

/**
 * Replaces each link in Markdown with the result of `replace`, unless that is `undefined`. Code such as
 * `handlers[name](event)` only looks like a link, and stays as it is.
 *
 * @type {(markdown: string, replace: (text: string, target: string) => string | undefined) => string}
 */
export function replaceLinks(markdown, replace) {
  return markdown.replaceAll(codeOrLink, (match, ...rest) => {
    const { text, target } = rest.at(-1);
    return target === undefined ? match : (replace(text, target) ?? match);
  });
}
