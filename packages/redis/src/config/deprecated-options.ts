import { LockConfigError } from "@dlock/core";
import type { ProviderContext } from "@dlock/core/adapter";

/** Option names from earlier releases, which still work. */
export interface DeprecatedOptions {
  /** @deprecated Use `namespace`. */
  readonly prefix?: string | undefined;
}

/**
 * Renames deprecated options and emits a warning for them. Throws `LockConfigError` if the old and the new name have
 * different values.
 */
export function renameDeprecated<Options extends object>(
  options: Options,
  emit: ProviderContext["emit"] | undefined,
): Options {
  // Option validation rejects non-objects later.
  if (typeof options !== "object" || options === null || !("prefix" in options)) return options;
  const { prefix, namespace = prefix, ...rest } = options as { prefix?: unknown; namespace?: unknown };
  if (prefix === undefined) return { ...rest, namespace } as unknown as Options;
  if (namespace !== prefix) throw new LockConfigError("prefix", prefix, "only namespace, which replaces it");
  const message = `the Redis option prefix was renamed to namespace. Write namespace: ${JSON.stringify(prefix)}`;
  // Option validation rejects an `emit` that is not a function later.
  if (typeof emit === "function") emit({ code: "FORMER_NAME", message });
  return { ...rest, namespace } as unknown as Options;
}
