import type { LockProvider, ProviderContext } from "../contract/provider.js";
import { wrapperOf } from "./wrapper.js";

const maxShownRoutes = 3;

/** Warns about the routes of a provider, or of one that it wraps, that no key which begins with `prefix` can match. */
export function warnOfUnreachableRoutes(provider: LockProvider, prefix: string, context: ProviderContext): void {
  const { members = [], prefix: added = "", routes } = wrapperOf(provider) ?? {};
  const unreachable = routes?.patterns.filter((pattern) => !canMatch(pattern, prefix)) ?? [];
  if (unreachable.length > 0) context.emit({ code: "IGNORED_SETTING", message: explain(unreachable, prefix) });
  for (const member of members) warnOfUnreachableRoutes(member, added + prefix, context);
}

function canMatch(pattern: string, prefix: string): boolean {
  const star = pattern.indexOf("*");
  if (star < 0) return pattern.startsWith(prefix) && pattern !== prefix;
  return pattern.startsWith(prefix) || prefix.startsWith(pattern.slice(0, star));
}

function explain(patterns: readonly string[], prefix: string): string {
  const shown = patterns.slice(0, maxShownRoutes).map((pattern) => `"${pattern}"`);
  const more = patterns.length > shown.length ? ` and ${patterns.length - shown.length} more` : "";
  const routes = `${patterns.length === 1 ? "route" : "routes"} ${shown.join(", ")}${more}`;
  return `No key can match the ${routes}, because routes see each key with its prefix "${prefix}". Ignore a route that belongs to another service with another prefix. Otherwise include the prefix, as in "${prefix}${patterns[0]}". That moves locks to another backend, so change all processes at the same time.`;
}
