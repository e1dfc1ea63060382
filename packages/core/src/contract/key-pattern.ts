/** Returns true if the key matches a glob pattern in which `*` stands for zero or more characters. */
export function matchesPattern(pattern: string, key: string): boolean {
  const [start = "", ...rest] = pattern.split("*");
  const end = rest.pop();
  if (end === undefined) return pattern === key;
  if (!key.startsWith(start) || !key.endsWith(end) || key.length < start.length + end.length) return false;
  let offset = start.length;
  for (const part of rest) {
    const found = key.indexOf(part, offset);
    if (found < 0 || found + part.length > key.length - end.length) return false;
    offset = found + part.length;
  }
  return true;
}
