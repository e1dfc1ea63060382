import type { Redis } from "ioredis";

/**
 * Returns the database that the application last selected on its client. Neither the client's options nor its
 * duplicates reflect a SELECT, so we read the undocumented `condition`, or `prevCondition` while the client is
 * reconnecting. Verified with ioredis 5.4.1 to 6.2.0 and iovalkey 0.4.0.
 */
export function selectedDatabase(client: Redis): number {
  const { prevCondition } = client as unknown as { readonly prevCondition?: Redis["condition"] };
  return (prevCondition ?? client.condition)?.select ?? client.options.db ?? 0;
}
