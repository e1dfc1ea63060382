/** The error reference, which has a heading for every code. `pnpm generate` writes this line. */
const page = "dlock:errors.md";

/**
 * Returns the documentation URL for an error or warning code. For example, `dlock:errors.md#lock_timeout` refers to the
 * heading `LOCK_TIMEOUT` in the `errors.md` file of `@dlock/core`.
 */
export function helpUrl(code: string): string {
  return `${page}#${code.toLowerCase()}`;
}
