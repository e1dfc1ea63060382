/** A connection with all rights. */
export interface Administrator {
  call(command: string, ...args: readonly (string | number)[]): Promise<unknown>;
}

/** Resolves with how often these servers have refused a command, also in a script. */
export async function refusals(servers: readonly Administrator[], command: string): Promise<number> {
  const stats = await Promise.all(servers.map((server) => server.call("INFO", "commandstats")));
  const rejected = new RegExp(`^cmdstat_${command}:.*rejected_calls=(\\d+)`, "m");
  return stats.reduce<number>((sum, text) => sum + Number(rejected.exec(String(text))?.[1] ?? 0), 0);
}
