/**
 * Returns a copy whose `toJSON` writes fencing tokens as decimal strings, because `JSON.stringify` throws on a bigint.
 * `toJSON` is not enumerable, so a further copy such as `{ ...event }` loses it.
 */
export function withJson<Value extends object>(value: Value): Value {
  return Object.defineProperty({ ...value }, "toJSON", { value: toJson });
}

function toJson(this: object): unknown {
  // Spreading drops `toJSON`, which would otherwise recurse forever.
  return JSON.parse(
    JSON.stringify({ ...this }, (_, item: unknown) => (typeof item === "bigint" ? String(item) : item)),
  );
}
