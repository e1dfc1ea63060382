import { Redis } from "@hocuspocus/extension-redis";

/** Takes a lock through the dependency, and resolves with it after the release. */
export async function sell(url: string): Promise<object> {
  const { hostname, port } = new URL(url);
  const extension = new Redis({ host: hostname, port: Number(port) });
  const lock = await extension.redlock.lock("stock:42", 30_000);
  // @ts-expect-error The types are not any.
  void lock.missing;
  await lock.unlock();
  await extension.onDestroy();
  return lock;
}
