import { ReflectionKind } from "typedoc";
import { MarkdownTheme } from "typedoc-plugin-markdown";

const banner = "<!-- Written by npm run generate from the doc comments in packages/*/src. Do not edit. -->";
/** Headings that only say what the text below them obviously is. */
const labels =
  /^#{4,} (?:Examples?|Constructors?|Properties|Accessors|Methods|(?:Call|Get) Signature|Type Declaration|Union Members|Type Literal)\n/gm;
/** A page with more names than this starts with a table of contents. */
const maxNamesWithoutContents = 12;

/** Turns a table of properties into a list, which is shorter and can be read as plain text. */
function tableToList(table) {
  const rows = table.trimEnd().split("\n").slice(2);
  const items = rows.map((row) => {
    const [name, type, description = "-"] = row.slice(2, -2).split(" | ");
    const declaration = `- **${name.replace(/<a id=".*?"><\/a> /, "")}**: ${type}`;
    return description === "-" ? declaration : `${declaration}. ${description}`;
  });
  return `${items.join("\n")}\n`;
}

/** Shows each name once, with its declaration and its comment. */
export class CompactTheme extends MarkdownTheme {
  render(page) {
    const text = page.model.isProject() ? this.#index(page) : this.#entryPoint(page);
    return `${banner}\n\n${text}`;
  }

  getRenderContext(page) {
    const context = super.getRenderContext(page);
    const nothing = () => "";
    const hierarchy = ({ isTarget, types }) =>
      isTarget ? "" : `Extends ${types.map((type) => context.partials.someType(type)).join(", ")}.`;
    Object.assign(context.partials, { signatureReturns: nothing, inheritance: nothing, hierarchy });
    return context;
  }

  #index(page) {
    const context = this.getRenderContext(page);
    const modules = page.model.getChildrenByKind(ReflectionKind.Module);
    const sortKey = ({ name }) => name.replace("@dlock/core", "0").replace("@dlock/conformance", "z");
    const rows = modules
      .toSorted((one, other) => (sortKey(one) < sortKey(other) ? -1 : 1))
      .map((module) => `| [${module.name}](${context.urlTo(module)}) | ${module.comment.summary[0].text} |`);
    const introduction = "Each entry point has one page. Most applications need only the first.";
    return ["# API reference", "", introduction, "", "| Import from | Contents |", "| - | - |", ...rows].join("\n");
  }

  #entryPoint(page) {
    const context = this.getRenderContext(page);
    const { children, groups } = page.model;
    const text = super
      .render(page)
      .replaceAll("\n***\n", "")
      .replaceAll(labels, "")
      .replaceAll(/^#{5,} /gm, "#### ")
      .replaceAll(/^### `abstract` /gm, "### ")
      .replaceAll(/^\| (?:Property|Name) \| Type \|.*\n(?:\|.*(?:\n|$))+/gm, tableToList)
      .replaceAll(/^### .*\n\n(?:Renames and re|Re)-exports (.*)\n?\n?/gm, "- $1\n");
    if (children.length <= maxNamesWithoutContents) return text;
    const link = (child) => `[${child.name}](${context.urlTo(child)})`;
    const contents = groups
      .filter((group) => !group.children[0].isReference())
      .map((group) => `- **${group.title}:** ${group.children.map(link).join(", ")}`);
    return text.replace(/^## /m, `${contents.join("\n")}\n\n## `);
  }
}
