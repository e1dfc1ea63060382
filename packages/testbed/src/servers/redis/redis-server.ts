import { engineFor } from "../../engine/choose-engine.js";
import type { ServerOptions } from "../../engine/engine.js";
import { Server } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { loopback } from "../../network/free-port.js";

/** Directives as in redis.conf. Use an array for a directive with several values. */
export type RedisConfig = Readonly<Record<string, string | readonly string[]>>;

const defaults: RedisConfig = {
  bind: loopback,
  save: "",
  // Acknowledged writes survive SIGKILL, because they have reached the OS even if they are not on disk yet.
  appendonly: "yes",
  // With other values, Redis may postpone writes while it waits for a slow disk, yet still acknowledge them.
  appendfsync: "no",
  "repl-diskless-sync-delay": "0",
};

/** Imports the driver lazily, because tests of other backends do not need it. */
const loadAdmin = () => import("./redis-admin.js");

/** Starts `redis-server` as a data server or a sentinel, and resolves once it is ready. */
export async function startRedisServer(
  port: number,
  config: RedisConfig,
  role: "data" | "sentinel" = "data",
  { clock, files }: ServerOptions = {},
): Promise<Server> {
  const { isRedisReady } = await loadAdmin();
  const redis = software("redis");
  const directives = { ...(role === "data" ? defaults : { bind: loopback }), ...config, port: String(port) };
  const args = Object.entries(directives).flatMap(([name, value]) => [`--${name}`, ...[value].flat()]);
  const program =
    role === "data"
      ? { software: redis, args, clock, files }
      : // A sentinel needs a configuration file in which to store its state.
        { software: redis, args: ["sentinel.conf", "--sentinel", ...args], files: { ...files, "sentinel.conf": "" } };
  return Server.start(await engineFor(redis), program, () => isRedisReady(port));
}
