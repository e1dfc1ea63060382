const schemesByPort: Readonly<Record<string, string>> = { 2181: "zookeeper", 3306: "mysql", 5432: "postgres" };

/**
 * Suggests a URL for an address without a scheme, such as `localhost:6379`. Returns `undefined` for any other string.
 */
export function suggestUrl(text: string): string | undefined {
  const [, port] = /^(?:[\w.-]+|\[[\da-f:.]+\]):(\d{1,5})(?:\/[\w-]*)?$/i.exec(text.trim()) ?? [];
  return port === undefined ? undefined : `${schemesByPort[port] ?? "redis"}://${text.trim()}`;
}
