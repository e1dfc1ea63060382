// Checks the examples of the documentation as they are printed: TypeScript compiles, and a program marked `run` prints what stands below it.
// The `@example` blocks of doc comments must compile too.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onServer, snippetsIn, writtenPages } from "./snippets/printed.mjs";

/** With fewer, some were not found. */
const least = { typescript: 30, programs: 15, inComments: 30 };

/** ms after which a program hangs. In `.ci/run` it shares the processors with the tests, which have priority. */
const timeout = 300_000;

const generated = fileURLToPath(new URL("snippets/generated", import.meta.url));

/** Runs a program in an empty folder. Returns what is wrong. */
async function problemOf({ name, code: printed, output }) {
  const folder = mkdtempSync(join(tmpdir(), "dlock-snippet-"));
  const { code, stop } = await onServer(printed);
  const file = join(generated, `${name}.mjs`);
  writeFileSync(file, code);
  const options = { cwd: folder, encoding: "utf8", timeout };
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, [file], options);
  await stop();
  rmSync(folder, { recursive: true });
  if (status !== 0) return `${name} ended with ${signal ?? status}:\n${stdout}${stderr}`;
  return output === undefined || output === stdout ? undefined : `${name} printed:\n${stdout}`;
}

/** Returns the code blocks in the doc comments of a package. */
function examplesIn(folder) {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  return files.flatMap((file) => {
    const text = readFileSync(join(folder, file), "utf8");
    return [...text.matchAll(/^ *\* @example\b(.*?)(?=^ *\* @[a-z]|\*\/$)/gms)].map(({ index, 1: tag }) => {
      const name = `${join(folder, file).replaceAll(/\W+/g, "-")}-line-${text.slice(0, index).split("\n").length}`;
      const [, code] = /^```ts\n(.*)^```$/ms.exec(tag.replaceAll(/^ *\* ?/gm, "")) ?? [];
      if (code === undefined) throw new Error(`${name}: an @example needs a code block that starts with \`\`\`ts`);
      return { name, code };
    });
  });
}

const inComments = readdirSync("packages").flatMap((name) => examplesIn(join("packages", name, "src")));
const snippets = writtenPages().flatMap(snippetsIn);
// A block marked `copy` imports its neighbours, so its example compiles it, and tests that the page has the same text.
const typescript = snippets.filter(({ language, isCopy }) => language === "ts" && !isCopy);
const programs = snippets.filter(({ runs }) => runs);
let problems = 0;

/** Prints at once: `check.mjs` may end this process before the last program has run. */
function report(problem) {
  if (problem === undefined) return;
  console.error(problem);
  problems += 1;
}

rmSync(generated, { recursive: true, force: true });
mkdirSync(generated, { recursive: true });
try {
  if (typescript.length < least.typescript || programs.length < least.programs) {
    report(`only ${typescript.length} examples and ${programs.length} programs were found`);
  }
  if (inComments.length < least.inComments) report(`only ${inComments.length} examples were found in doc comments`);
  for (const { language, code, place } of snippets) {
    const unquoted = code.replaceAll(/'[^'\n]*'|"[^"\n]*"/g, "''");
    if (language === "sh" && /(?:^|\s)#(?!!)/.test(unquoted)) {
      report(`${place}: an interactive zsh does not recognize comments. Move this one into the text.`);
    }
  }
  // Programs are printed as JavaScript that TypeScript accepts too.
  for (const { name, code } of [...typescript, ...inComments, ...programs]) {
    writeFileSync(join(generated, `${name}.ts`), `${code}\nexport {};\n`);
  }
  const { stdout } = spawnSync(
    process.execPath,
    ["node_modules/typescript/bin/tsc", "-p", "tools/scripts/check/snippets"],
    {
      encoding: "utf8",
    },
  );
  // JavaScript has no way to declare the type of a parameter.
  const isUntypedParameter = (line) =>
    line.includes("TS7006") && programs.some(({ name }) => line.includes(`${name}.ts`));
  const errors = stdout.split("\n").filter((line) => line !== "" && !isUntypedParameter(line));
  if (errors.length > 0) report(errors.join("\n"));
  for (const program of programs) report(await problemOf(program));
} finally {
  rmSync(generated, { recursive: true, force: true });
}
console.log(
  `${typescript.length} examples in pages and ${inComments.length} in doc comments compile, ${programs.length} programs run`,
);
process.exitCode = problems === 0 ? 0 : 1;
