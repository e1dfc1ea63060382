import { readFile, writeFile } from "node:fs/promises";
import { format } from "oxfmt";

const check = process.argv.includes("--check");

/** Rewrites and formats a file. With `--check`, it writes nothing and fails the process if the file would change. */
export async function update(file, change) {
  const before = await readFile(file, "utf8").catch(() => "");
  const { code } = await format(file, change(before), { printWidth: 120 });
  if (code === before) return;
  if (check) {
    console.error(`${file} is out of date: run pnpm generate`);
    process.exitCode = 1;
  } else await writeFile(file, code);
}

/** Returns a function that replaces the text between the `begin` and `end` comments with this name. */
export function between(name, lines) {
  const markers = new RegExp(`(<!-- ${name}: begin[^]*?-->\\n)[^]*?(<!-- ${name}: end -->)`);
  // In a replacement string, `$` would be special.
  return (text) => text.replace(markers, (_, begin, end) => `${begin}\n${lines.join("\n")}\n\n${end}`);
}
