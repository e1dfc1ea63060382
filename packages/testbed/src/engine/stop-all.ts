/** Stops every server even if some fail to stop, and then rejects with the first error. */
export async function stopAll(servers: readonly { stop(): Promise<void> }[]): Promise<void> {
  const ends = await Promise.allSettled(servers.map((server) => server.stop()));
  for (const end of ends) if (end.status === "rejected") throw end.reason;
}
