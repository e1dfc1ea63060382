export { createProvider } from "./create-provider.js";
export type { ZooKeeperOptions } from "./config/options.js";
export {
  type ZooKeeperClient,
  type ZooKeeperProvider,
  type ZooKeeperServer,
  zookeeperProvider,
} from "./zookeeper-provider.js";
