import { readFile, writeFile } from "node:fs/promises";
import { format } from "oxfmt";

const check = process.argv.includes("--check");

/** Changes a file. With `--check` it writes nothing, and the process fails if the file would change. */
export async function update(file, change) {
  const before = await readFile(file, "utf8").catch(() => "");
  const { code } = await format(file, change(before), { printWidth: 120 });
  if (code === before) return;
  if (check) {
    console.error(`${file} is out of date: run pnpm generate`);
    process.exitCode = 1;
  } else await writeFile(file, code);
}

/** Returns a function that puts lines between the marks of that name. */
export function between(name, lines) {
  const marks = new RegExp(`(<!-- ${name}: begin[^]*?-->\\n)[^]*?(<!-- ${name}: end -->)`);
  // A function, because `$` has a meaning in text.
  return (text) => text.replace(marks, (_, begin, end) => `${begin}\n${lines.join("\n")}\n\n${end}`);
}
