import type { Redis } from "@dlock/testbed";

/** The work of a server for its clients. */
export interface Usage {
  /** Commands, with those inside scripts. */
  readonly commands: number;
  /** Scripts that were called. */
  readonly scripts: number;
  /** Bytes that it received and sent. */
  readonly bytes: number;
  /** µs of CPU. */
  readonly cpu: number;
}

/** Resolves with what a Redis has done since it started. */
export async function redisUsage(redis: Redis): Promise<Usage> {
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
    cpu: 1e6 * sum(cpu, "used_cpu_user", "used_cpu_sys"),
  };
}

/** Returns what was done between two readings, for each of `pairs`. */
export function usagePerPair(before: Usage, after: Usage, pairs: number): Usage {
  return {
    commands: (after.commands - before.commands) / pairs,
    scripts: (after.scripts - before.scripts) / pairs,
    bytes: (after.bytes - before.bytes) / pairs,
    cpu: (after.cpu - before.cpu) / pairs,
  };
}
