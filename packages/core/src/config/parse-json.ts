import { damaged } from "../connection/decode.js";

/** The first mistake in a text. */
export class JsonMistake extends Error {
  /** What has to stand there. */
  readonly accepted: string;
  readonly line: number;

  constructor(accepted: string, line: number) {
    super(`line ${line}: ${accepted}`);
    this.accepted = accepted;
    this.line = line;
  }
}

/** A name that one object has twice. The second one counts, as in `JSON.parse`. */
export interface RepeatedName {
  readonly name: string;
  readonly lines: readonly [first: number, second: number];
}

const token = /"(?:[^"\\\n]|\\.)*"|[{}[\],:]|[^\s{}[\],:"](?:(?!\/[/*])[^\s{}[\],:"])*|"/y;
const ignored = /(?:\s+|\/\/.*|\/\*[\s\S]*?\*\/)*/y;
const plainValue = /^(?:"|-?\d|true$|false$|null$)/;
/** Fewer than the calls that Node can nest. */
const deepest = 500;

/**
 * Parses JSON as people write it for programs: with comments and trailing commas. Calls `onRepeated` for each name that
 * stands twice in an object. Throws `JsonMistake`.
 */
export function parseJson(text: string, onRepeated: (repeated: RepeatedName) => void): unknown {
  let end = 0;
  let start = 0;
  let next = "";
  const lineOf = (place: number): number => text.slice(0, place).split("\n").length;

  /** Goes on to the next token. */
  function step(): void {
    start = ignored.lastIndex = end;
    ignored.exec(text);
    start = token.lastIndex = ignored.lastIndex;
    next = token.exec(text)?.[0] ?? "";
    end = start + next.length;
  }

  /** Takes the token if it is this one. */
  function takes(symbol: string): boolean {
    const found = next === symbol;
    if (found) step();
    return found;
  }

  function refuse(accepted: string): never {
    throw new JsonMistake(usualMistake(next) ?? accepted, lineOf(start));
  }

  function value(depth: number): unknown {
    if (depth > deepest) refuse("fewer objects inside each other");
    if (takes("{")) return object(depth);
    if (takes("[")) return list(depth);
    if (!plainValue.test(next)) refuse("a value: text in double quotes, a number, true, false, null, { or [");
    if (next.includes(damaged)) refuse("");
    const parsed = parsePlain(next);
    if (parsed === undefined) {
      refuse(next.startsWith('"') ? "a text in which \\ is written as \\\\" : "a number as in JSON");
    }
    step();
    return parsed;
  }

  function object(depth: number): object {
    const fields = new Map<string, unknown>();
    const places = new Map<string, number>();
    while (!takes("}")) {
      if (!next.startsWith('"')) refuse("a name in double quotes, or }");
      // A name is no secret.
      if (next.includes(damaged)) throw new JsonMistake(`text in UTF-8, which ${next} is not`, lineOf(start));
      const place = start;
      const name = value(depth) as string; // it begins with a quotation mark
      const first = places.get(name);
      if (first !== undefined) onRepeated({ name, lines: [lineOf(first), lineOf(place)] });
      places.set(name, place);
      if (!takes(":")) refuse("a : after the name");
      fields.set(name, value(depth + 1));
      if (!takes(",") && next !== "}") refuse("a comma or }");
    }
    return Object.fromEntries(fields);
  }

  function list(depth: number): readonly unknown[] {
    const items: unknown[] = [];
    while (!takes("]")) {
      items.push(value(depth + 1));
      if (!takes(",") && next !== "]") refuse("a comma or ]");
    }
    return items;
  }

  step();
  if (next === "") refuse("a configuration: the file is empty");
  const parsed = value(0);
  if (next !== "") refuse("nothing after the configuration");
  return parsed;
}

/** Parses text, a number, true, false or null. Returns `undefined` for anything else. */
function parsePlain(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns what has to stand in the place of a mistake that people make often. */
function usualMistake(found: string): string | undefined {
  if (found.includes(damaged) || found.startsWith("\0")) return "text in UTF-8";
  if (found === '"') return "a text that ends with a quotation mark in the same line";
  if (found.startsWith("```")) return "the text without the ``` around it";
  if (/^['`\u2018-\u201f]/.test(found)) return 'texts in plain double quotes, such as "default"';
  return undefined;
}
