import { damaged } from "../connection/decode.js";

/** The first syntax error in a JSON document. */
export class JsonMistake extends Error {
  /** Describes what the parser expected to find. */
  readonly accepted: string;
  readonly line: number;

  constructor(accepted: string, line: number) {
    super(`line ${line}: ${accepted}`);
    this.accepted = accepted;
    this.line = line;
  }
}

/** A property name that occurs twice in one object. The later value wins, as in `JSON.parse`. */
export interface RepeatedName {
  readonly name: string;
  readonly lines: readonly [first: number, second: number];
}

const token = /"(?:[^"\\\n]|\\.)*"|[{}[\],:]|[^\s{}[\],:"](?:(?!\/[/*])[^\s{}[\],:"])*|"/y;
const ignored = /(?:\s+|\/\/.*|\/\*[\s\S]*?\*\/)*/y;
const plainValue = /^(?:"|-?\d|true$|false$|null$)/;
/** Keeps the recursive parser well below Node's call stack limit. */
const deepest = 500;

/**
 * A recursive-descent parser for JSON with comments and trailing commas. Calls `onDuplicate` for each duplicate
 * property name in an object. Throws `JsonSyntaxError`.
 */
export function parseJson(text: string, onRepeated: (repeated: RepeatedName) => void): unknown {
  let end = 0;
  let start = 0;
  let next = "";
  const lineOf = (place: number): number => text.slice(0, place).split("\n").length;

  /** Skips whitespace and comments, and reads the next token. */
  function step(): void {
    ignored.lastIndex = end;
    ignored.exec(text);
    start = ignored.lastIndex;
    token.lastIndex = start;
    next = token.exec(text)?.[0] ?? "";
    end = start + next.length;
  }

  /** Consumes the next token if it equals `symbol`, and returns whether it did. */
  function takes(symbol: string): boolean {
    const found = next === symbol;
    if (found) step();
    return found;
  }

  function refuse(accepted: string): never {
    throw new JsonMistake(usualMistake(next) ?? accepted, lineOf(start));
  }

  function value(depth: number): unknown {
    if (depth > deepest) refuse("less deeply nested values");
    if (takes("{")) return object(depth);
    if (takes("[")) return list(depth);
    if (!plainValue.test(next)) refuse("a value: a string in double quotes, a number, true, false, null, { or [");
    if (next.includes(damaged)) refuse("");
    const parsed = parsePlain(next);
    if (parsed === undefined) {
      refuse(next.startsWith('"') ? "a string in which \\ is written as \\\\" : "a valid JSON number");
    }
    step();
    return parsed;
  }

  function object(depth: number): object {
    const fields = new Map<string, unknown>();
    const places = new Map<string, number>();
    while (!takes("}")) {
      if (!next.startsWith('"')) refuse("a name in double quotes, or }");
      // Unlike a value, a property name is not a secret, so the error may quote it.
      if (next.includes(damaged)) throw new JsonMistake(`text in UTF-8, which ${next} is not`, lineOf(start));
      const place = start;
      const name = value(depth) as string; // The token starts with a double quote.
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

/** Parses a string, a number, `true`, `false` or `null`. Returns `undefined` if the token is invalid. */
function parsePlain(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Recognizes common mistakes, and returns a more helpful description of what was expected. */
function usualMistake(found: string): string | undefined {
  if (found.includes(damaged) || found.startsWith("\0")) return "text in UTF-8";
  if (found === '"') return "a closing quotation mark";
  if (found.startsWith("```")) return "the text without the ``` around it";
  if (/^['`\u2018-\u201f]/.test(found)) return 'strings in plain double quotes, such as "default"';
  return undefined;
}
