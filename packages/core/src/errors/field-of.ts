/** Reads a field of a thrown value. Returns `undefined` if the value is not an object or its getter throws. */
export function fieldOf(error: unknown, field: string): unknown {
  try {
    return typeof error === "object" && error !== null ? Reflect.get(error, field) : undefined;
  } catch {
    return undefined;
  }
}
