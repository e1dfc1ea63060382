import { mongodbProvider } from "@dlock/mongodb";

/** Opens the provider of a spawned holder. */
export function open(url) {
  const provider = mongodbProvider({ url });
  return { provider, close: () => provider.close() };
}
