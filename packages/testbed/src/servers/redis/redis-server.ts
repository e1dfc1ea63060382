import { engineFor } from "../../engine/choose-engine.js";
import type { Engine, ServerOptions } from "../../engine/engine.js";
import { findLocalEngine } from "../../engine/local-engine.js";
import { Server, ServerStartError } from "../../engine/server.js";
import { type Software, software } from "../../engine/software.js";
import { condaProgram, hasConda, installWithConda } from "../../machine/conda.js";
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
  const isReady = (): Promise<boolean> => isRedisReady(port);
  const engine = await engineFor(redis);
  try {
    return await Server.start(engine, program, isReady);
  } catch (error) {
    // The allocator of Debian 13's Redis clashes with libfaketime. That of conda-forge's build does not.
    if (clock !== true || !(error instanceof ServerStartError && error.hasExited)) throw error;
    const other = await findCondaRedis(redis);
    if (other !== undefined) return Server.start(other, program, isReady);
    const server = await Server.start(engine, { ...program, clock: false }, isReady);
    process.stderr.write(`dlock testbed: ${engine.title} crashes with a movable clock, so it runs without one\n`);
    return server;
  }
}

/** Resolves with the engine of conda-forge's Redis, which it installs if micromamba is at hand. */
async function findCondaRedis(redis: Software): Promise<Engine | undefined> {
  const find = (): Engine | undefined =>
    findLocalEngine({ ...redis, commands: [condaProgram("redis-server", "redis-server")] });
  if (find() === undefined && hasConda()) await installWithConda("redis-server");
  return find();
}
