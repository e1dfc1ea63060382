/** Stops every server even if some fail to stop, and then rejects with the first error. */
export async function stopAll(servers: readonly { stop(): Promise<void> }[]): Promise<void> {
  const results = await Promise.allSettled(servers.map((server) => server.stop()));
  for (const result of results) if (result.status === "rejected") throw result.reason;
}
