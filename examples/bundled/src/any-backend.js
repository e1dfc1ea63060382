// Sells one unit under a lock: `node main.mjs redis://localhost`.
// The providers are imported explicitly, because a bundler cannot see which adapter a URL would load at run time.
import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis/ioredis";
import { sqlProvider } from "@dlock/sql/sqlite";
import "@dlock/sql/mysql";
import "@dlock/sql/postgres";
import { zookeeperProvider } from "@dlock/zookeeper";

const providers = {
  redis: (url) => redisProvider({ url }),
  postgres: (url) => sqlProvider({ url }),
  mariadb: (url) => sqlProvider({ url }),
  sqlite: (url) => sqlProvider({ filename: url.slice("sqlite:".length) }),
  zookeeper: (url) => zookeeperProvider({ url }),
};

async function main(url) {
  const provider = providers[url.split(":")[0]](url);
  const locks = await createLocks(provider);
  console.log(await locks.withLock("stock:42", () => "sold"));
  await locks.close();
  await provider.close();
}

main(process.argv[2]).catch((error) => {
  console.error(error);
  process.exitCode = 1;
});
