import type { MarkdownRenderer } from "vitepress";

/** Gives each cell of a table the text of its column's head, so that a narrow screen can show the table as a list. */
export function labelCells(md: MarkdownRenderer): void {
  md.core.ruler.push("label-cells", ({ tokens }) => {
    let heads: string[] = [];
    let column = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === "table_open") heads = [];
      if (token.type === "tr_open") column = 0;
      if (token.type === "th_open") {
        heads.push(tokens[index + 1]?.children?.map(({ content }) => content).join("") ?? "");
      }
      if (token.type === "td_open") token.attrSet("data-label", heads[column++] ?? "");
    }
  });
}
