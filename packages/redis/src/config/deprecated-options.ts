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
  const message = `The Redis option prefix is the old name of namespace, and selects other locks than the prefix of createLocks. To keep these locks, write namespace: ${JSON.stringify(prefix)}. To share the locks of createLocks(url, { prefix }), remove the option and put the prefix before each key.`;
  // Option validation rejects an `emit` that is not a function later.
  if (typeof emit === "function") emit({ code: "FORMER_NAME", message });
  return { ...rest, namespace } as unknown as Options;
}
