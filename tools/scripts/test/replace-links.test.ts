import { expect, test } from "vitest";
import { replaceLinks } from "../replace-links.mjs";

const marked = (markdown: string): string => replaceLinks(markdown, (text, target) => `<${text}|${target}>`);

test.each([
  "`stream[Symbol.asyncIterator]()`",
  "`handlers[name](event)`",
  "``a ` and b[c](d)``",
  "`a[b](c)\nd`",
  "```ts\nconst text = `a`;\n\nhandlers[name](event);\n```",
  "  ~~~js\n  handlers[name](event);\n  ~~~",
  "a [ and `b[c](d)`",
])("%j stays as it is, between two links that are replaced", (code) => {
  expect(marked(`[one](1.md)\n${code}\n[two](2.md)`)).toBe(`<one|1.md>\n${code}\n<two|2.md>`);
});

test("the text of a link may contain code", () => {
  expect(marked("[`a[b](c)` and `d`](page.md#e)")).toBe("<`a[b](c)` and `d`|page.md#e>");
});

test("a single backtick hides no link in a later paragraph", () => {
  expect(marked("a `\n\n[one](1.md) and `b`")).toBe("a `\n\n<one|1.md> and `b`");
});
