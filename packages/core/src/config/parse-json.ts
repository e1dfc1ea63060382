import { replacementCharacter } from "../adapter-kit/client/decode.js";

/** The first syntax error in a JSON document. */
export class JsonSyntaxError extends Error {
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
export interface DuplicateName {
  readonly name: string;
  readonly lines: readonly [first: number, second: number];
}

const token = /"(?:[^"\\\n]|\\.)*"|[{}[\],:]|[^\s{}[\],:"](?:(?!\/[/*])[^\s{}[\],:"])*|"/y;
const ignored = /(?:\s+|\/\/.*|\/\*[\s\S]*?\*\/)*/y;
const primitiveStart = /^(?:"|-?\d|true$|false$|null$)/;
/** Keeps the recursive parser well below Node's call stack limit. */
const maxNesting = 500;

/**
 * A recursive-descent parser for JSON with comments and trailing commas. Calls `onDuplicate` for each duplicate
 * property name in an object. Throws `JsonSyntaxError`.
 */
export function parseJson(text: string, onDuplicate: (duplicate: DuplicateName) => void): unknown {
  let end = 0;
  let start = 0;
  let next = "";
  const lineOf = (offset: number): number => text.slice(0, offset).split("\n").length;

  /** Skips whitespace and comments, and reads the next token. */
  function advance(): void {
    ignored.lastIndex = end;
    ignored.exec(text);
    start = ignored.lastIndex;
    token.lastIndex = start;
    next = token.exec(text)?.[0] ?? "";
    end = start + next.length;
  }

  /** Consumes the next token if it equals `symbol`, and returns whether it did. */
  function consume(symbol: string): boolean {
    const found = next === symbol;
    if (found) advance();
    return found;
  }

  function refuse(accepted: string): never {
    throw new JsonSyntaxError(explainCommonMistake(next) ?? accepted, lineOf(start));
  }

  function parseValue(depth: number): unknown {
    if (depth > maxNesting) refuse("less deeply nested values");
    if (consume("{")) return parseObject(depth);
    if (consume("[")) return parseArray(depth);
    if (!primitiveStart.test(next)) refuse("a value: a string in double quotes, a number, true, false, null, { or [");
    if (next.includes(replacementCharacter)) refuse("");
    const parsed = parsePrimitive(next);
    if (parsed === undefined) {
      refuse(next.startsWith('"') ? "a string in which \\ is written as \\\\" : "a valid JSON number");
    }
    advance();
    return parsed;
  }

  function parseObject(depth: number): object {
    const fields = new Map<string, unknown>();
    const offsets = new Map<string, number>();
    while (!consume("}")) {
      if (!next.startsWith('"')) refuse("a name in double quotes, or }");
      // Unlike a value, a property name is not a secret, so the error may quote it.
      if (next.includes(replacementCharacter)) {
        throw new JsonSyntaxError(`text in UTF-8, which ${next} is not`, lineOf(start));
      }
      const offset = start;
      const name = parseValue(depth) as string; // The token starts with a double quote.
      const first = offsets.get(name);
      if (first !== undefined) onDuplicate({ name, lines: [lineOf(first), lineOf(offset)] });
      offsets.set(name, offset);
      if (!consume(":")) refuse("a : after the name");
      fields.set(name, parseValue(depth + 1));
      if (!consume(",") && next !== "}") refuse("a comma or }");
    }
    return Object.fromEntries(fields);
  }

  function parseArray(depth: number): readonly unknown[] {
    const items: unknown[] = [];
    while (!consume("]")) {
      items.push(parseValue(depth + 1));
      if (!consume(",") && next !== "]") refuse("a comma or ]");
    }
    return items;
  }

  advance();
  if (next === "") refuse("a configuration: the file is empty");
  const parsed = parseValue(0);
  if (next !== "") refuse("nothing after the configuration");
  return parsed;
}

/** Parses a string, a number, `true`, `false` or `null`. Returns `undefined` if the token is invalid. */
function parsePrimitive(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Recognizes common mistakes, and returns a more helpful description of what was expected. */
function explainCommonMistake(found: string): string | undefined {
  if (found.includes(replacementCharacter) || found.startsWith("\0")) return "text in UTF-8";
  if (found === '"') return "a closing quotation mark";
  if (found.startsWith("```")) return "the text without the ``` around it";
  if (/^['`\u2018-\u201f]/.test(found)) return 'strings in plain double quotes, such as "default"';
  return undefined;
}
