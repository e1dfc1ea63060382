/** The error reference, which has a heading for every code. `pnpm generate` writes this line. */
const page = "dlock:errors.md";

/**
 * Returns the URL of the explanation of an error or warning code. `dlock:errors.md#lock_timeout` is the heading
 * `LOCK_TIMEOUT` in the file `errors.md` of `@dlock/core`.
 */
export function helpUrl(code: string): string {
  return `${page}#${code.toLowerCase()}`;
}
