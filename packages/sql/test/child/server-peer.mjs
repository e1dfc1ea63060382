import { sqlProvider } from "@dlock/sql";

/** Opens the locks at the URL for a holder that runs in a separate process. */
export async function open(url, options) {
  const provider = sqlProvider({ url }, JSON.parse(options));
  return { provider, close: () => provider.close() };
}
