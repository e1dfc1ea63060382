import type { ProviderContext, ProviderEntry } from "../contract/provider.js";

/** Warns about each option that has different values in the URL's query and in the entry. The entry's value wins. */
export function warnOfConflictingOptions({ url, ...options }: ProviderEntry, context: ProviderContext): void {
  const query = new URLSearchParams(url.replace(/^[^?]*\??/, ""));
  for (const [name, value] of Object.entries(options)) {
    const text = typeof value === "string" ? value : JSON.stringify(value);
    if (text === undefined || !query.has(name) || query.get(name) === text) continue;
    const message = `The option ${name} has different values in the URL and in the options, and the URL's value is ignored. Remove it from the URL.`;
    context.emit({ code: "OPTION_TWICE", message });
  }
}
