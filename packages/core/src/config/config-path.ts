import { isLockError } from "../errors/classify.js";

/** Appends a field name or an array index to a path, as in `backends.fast.url`, `routes["stock:*"]` or `quorum[2]`. */
export function childPath(path: string, name: string | number): string {
  if (typeof name === "number") return `${path}[${name}]`;
  const step = /^[\w$-]+$/.test(name) ? name : `[${JSON.stringify(name)}]`;
  return path === "" || step.startsWith("[") ? `${path}${step}` : `${path}.${step}`;
}

/** Adds the configuration path to any `LockConfigError` that `work` throws. */
export async function withPath<Result>(path: string, work: () => Result | PromiseLike<Result>): Promise<Result> {
  if (path === "") return work();
  try {
    return await work();
  } catch (error) {
    throw isLockError(error, "LOCK_CONFIG") ? error.within(path) : error;
  }
}
