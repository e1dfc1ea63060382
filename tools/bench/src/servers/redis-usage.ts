import type { Redis } from "@dlock/testbed";
import type { Figures } from "../report/figures.js";

/** Resolves with the work that a Redis server has done since it started. `commands` includes those inside scripts. */
export async function redisUsage(redis: Redis): Promise<Figures> {
  const [stats, cpu, commands] = await Promise.all([
    redis.info("stats"),
    redis.info("cpu"),
    redis.info("commandstats"),
  ]);
  const callsOf = (name: string) => Number(/calls=(\d+)/.exec(commands[`cmdstat_${name}`] ?? "")?.[1] ?? 0);
  const sum = (fields: Readonly<Record<string, string>>, ...names: string[]) =>
    names.reduce((total, name) => total + Number(fields[name]), 0);
  return {
    commands: Object.keys(commands).reduce((total, name) => total + callsOf(name.replace("cmdstat_", "")), 0),
    scripts: callsOf("evalsha") + callsOf("eval"),
    bytes: sum(stats, "total_net_input_bytes", "total_net_output_bytes"),
    serverCpu: 1e6 * sum(cpu, "used_cpu_user", "used_cpu_sys"),
  };
}

/** Resolves with the memory of all keys in bytes. `used_memory` would include client buffers, which come and go. */
export async function redisKeyBytes(redis: Redis): Promise<number> {
  const script = `
    local bytes = 0
    for _, key in ipairs(redis.call('KEYS', '*')) do bytes = bytes + redis.call('MEMORY', 'USAGE', key, 'SAMPLES', 0) end
    return bytes`;
  return Number(await redis.client.eval(script, 0));
}
