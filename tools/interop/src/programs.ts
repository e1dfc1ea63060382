import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rename, rm } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

export const languages = ["node", "python", "go", "java"] as const;
export type Language = (typeof languages)[number];

/** A contender that is ready to start. */
export interface Program {
  readonly command: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** A compiler or a package manager is not on this machine. */
export class MissingToolError extends Error {}

interface Recipe {
  /** The commands that fetch the libraries and build the contender. They run beside its sources, and write to `folder` only. */
  readonly build: (folder: string) => readonly (readonly string[])[];
  readonly program: (folder: string, sources: string) => Program;
}

const cache = fileURLToPath(new URL("../../../node_modules/.cache/dlock-interop", import.meta.url));
const copyJars = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies";

const recipes: Readonly<Record<Language, Recipe>> = {
  node: {
    build: () => [],
    program: (_, sources) => ({ command: [process.execPath, join(sources, "contender.mjs")] }),
  },
  python: {
    build: (folder) => [["python3", "-m", "pip", "install", "--target", folder, "-r", "requirements.txt"]],
    program: (folder, sources) => ({
      command: ["python3", join(sources, "contender.py")],
      env: { PYTHONPATH: folder },
    }),
  },
  go: {
    build: (folder) => [["go", "build", "-buildvcs=false", "-o", folder, "."]],
    program: (folder) => ({ command: [join(folder, "contender")] }),
  },
  java: {
    build: (folder) => [
      ["mvn", "--batch-mode", "--quiet", copyJars, `-DoutputDirectory=${folder}`],
      ["javac", "-proc:none", "-cp", join(folder, "*"), "-d", folder, "Contender.java"],
    ],
    program: (folder) => ({
      command: [
        "java",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-XX:-UsePerfData",
        "-cp",
        [folder, join(folder, "*")].join(delimiter),
        "Contender",
      ],
    }),
  },
};

/** Resolves with the contender of a language. Builds it only if its sources have changed. Rejects with `MissingToolError`, or with what a tool printed. */
export async function programIn(language: Language): Promise<Program> {
  const sources = fileURLToPath(new URL(`../contenders/${language}`, import.meta.url));
  const folder = join(cache, `${language}-${await digestOf(sources)}`);
  if (!existsSync(folder)) await build(recipes[language], sources, folder);
  return recipes[language].program(folder, sources);
}

async function digestOf(sources: string): Promise<string> {
  const hash = createHash("sha256");
  const files = (await readdir(sources, { withFileTypes: true })).filter((entry) => entry.isFile());
  for (const name of files.map((file) => file.name).toSorted()) hash.update(await readFile(join(sources, name)));
  return hash.digest("hex").slice(0, 12);
}

/** A build that fails must leave nothing that looks complete. */
async function build(recipe: Recipe, sources: string, target: string): Promise<void> {
  await mkdir(cache, { recursive: true });
  const folder = await mkdtemp(join(cache, "building-"));
  try {
    for (const command of recipe.build(folder)) await run(command, sources);
    await rename(folder, target);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function run([tool = "", ...args]: readonly string[], cwd: string): Promise<void> {
  try {
    await promisify(execFile)(tool, args, { cwd });
  } catch (error) {
    const { code, stdout, message } = error as NodeJS.ErrnoException & { readonly stdout?: string };
    if (code === "ENOENT") throw new MissingToolError(`${tool} is not installed`);
    // Debian has pip in a package of its own.
    if (message.includes("No module named pip")) throw new MissingToolError("pip is not installed");
    // Maven prints its errors there.
    throw new Error(`${message}${stdout}`, { cause: error });
  }
}
