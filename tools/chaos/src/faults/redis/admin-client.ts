/** A connection with all permissions. */
export interface AdminClient {
  call(command: string, ...args: readonly (string | number)[]): Promise<unknown>;
}

/** Counts how often these servers have rejected a command, including calls from scripts. */
export async function countRejections(servers: readonly AdminClient[], command: string): Promise<number> {
  const stats = await Promise.all(servers.map((server) => server.call("INFO", "commandstats")));
  const rejected = new RegExp(`^cmdstat_${command}:.*rejected_calls=(\\d+)`, "m");
  return stats.reduce<number>((sum, text) => sum + Number(rejected.exec(String(text))?.[1] ?? 0), 0);
}
