import type { ProviderContext, ProviderEntry } from "../contract/provider.js";

/** Warns about each option that has different values in the URL's query and in the entry. The entry's value wins. */
export function reportOptionsTwice({ url, ...beside }: ProviderEntry, context: ProviderContext): void {
  const query = new URLSearchParams(url.replace(/^[^?]*\??/, ""));
  for (const [name, value] of Object.entries(beside)) {
    const text = typeof value === "string" ? value : JSON.stringify(value);
    if (text === undefined || !query.has(name) || query.get(name) === text) continue;
    const message = `the option ${name} has one value in the URL and another beside it, which counts: remove it from the URL`;
    context.emit({ code: "OPTION_TWICE", message });
  }
}
