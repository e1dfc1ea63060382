import { zookeeperProvider } from "@dlock/zookeeper";

/** Opens the provider of a spawned holder process. */
export function open(url, sessionTimeout, tickTime) {
  const provider = zookeeperProvider(
    { url },
    { chroot: "/", sessionTimeout: Number(sessionTimeout), tickTime: Number(tickTime), emit() {} },
  );
  return { provider, close: () => provider.close() };
}
