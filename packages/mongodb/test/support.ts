import { createLocks, type Locks, type LocksOptions } from "@dlock/core";
import { type MongoDBOptions, type MongoDBProvider, mongodbProvider } from "@dlock/mongodb";
import { type CommandStartedEvent, MongoClient, type MongoClientOptions } from "mongodb";
import { onTestFinished } from "vitest";

/** Opens a client that is closed when the test ends, and records its commands. */
export function clientFor(
  url: string,
  options: MongoClientOptions = {},
): { client: MongoClient; commands: CommandStartedEvent[] } {
  const client = new MongoClient(url, { monitorCommands: true, ...options });
  const commands: CommandStartedEvent[] = [];
  client.on("commandStarted", (event) => commands.push(event));
  onTestFinished(() => client.close());
  return { client, commands };
}

export function providerFor(where: Parameters<typeof mongodbProvider>[0], options?: MongoDBOptions): MongoDBProvider {
  const provider = mongodbProvider(where, options);
  onTestFinished(() => provider.close());
  return provider;
}

export async function locksFor(where: Parameters<typeof createLocks>[0], options?: LocksOptions): Promise<Locks> {
  const locks = await createLocks(where, options);
  onTestFinished(() => locks.close());
  return locks;
}

/** Returns the names of the commands, without those that look after the TTL index in the background. */
export function lockCommands(commands: readonly CommandStartedEvent[]): readonly string[] {
  const isForIndex = ({ command }: CommandStartedEvent): boolean => "hint" in command || "createIndexes" in command;
  return commands.filter((event) => !isForIndex(event)).map(({ commandName }) => commandName);
}
