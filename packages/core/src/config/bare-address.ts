const usualPorts: Readonly<Record<string, string>> = {
  2181: "zookeeper",
  3306: "mysql",
  5432: "postgres",
  27017: "mongodb",
};

/** Returns the URL that was likely meant by an address without a scheme, such as `localhost:6379`; `undefined` for other text. */
export function urlOfAddress(text: string): string | undefined {
  const [, port] = /^(?:[\w.-]+|\[[\da-f:.]+\]):(\d{1,5})(?:\/[\w-]*)?$/i.exec(text.trim()) ?? [];
  return port === undefined ? undefined : `${usualPorts[port] ?? "redis"}://${text.trim()}`;
}
