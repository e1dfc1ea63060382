import { LockBackendError } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import type { ServerConnection } from "./driver/driver.js";
import { selectDatabase } from "./driver/select-database.js";
import { errorCodeOf, isErrorReply, isNotLetIn, isTransient } from "./errors/error-reply.js";
import { checkServerMode } from "./errors/wrong-server.js";
import type { ServerClock } from "@dlock/core/adapter";

/**
 * Makes a new connection to one server fit for locks: selects their database, learns the server's clock, and checks that the server is a
 * primary. Rejects with the first thing that is wrong. Takes one round trip.
 */
export async function setUpConnection(server: ServerConnection, database: number, clock: ServerClock): Promise<void> {
  // A connection starts in database 0: users of that one need no right to select.
  const selected = database === 0 ? undefined : selectDatabase((...command) => server.send(...command), database);
  // A user without the right to INFO gets no such error here. A replica then refuses its writes, and a node of a cluster its keys.
  const infoAbout = (section: string) => server.send("info", section).then(String, () => "");
  const steps = await Promise.allSettled([
    // First, because a wrong server also refuses the other commands.
    infoAbout("server").then(checkServerMode),
    selected,
    learnTime(server, clock),
    infoAbout("replication").then(checkRole),
  ]);
  for (const step of steps) if (step.status === "rejected") throw step.reason;
}

/** Asks the server for its time, and gives the answer to `clock`. */
export async function learnTime(server: ServerConnection, clock: ServerClock): Promise<void> {
  const askedAt = monotonicNow();
  const [seconds, micros] = (await server.send("time").catch(nameTimeCommand)) as readonly unknown[];
  clock.learn(Number(seconds) * 1_000_000 + Number(micros), askedAt);
}

/** A proxy may refuse TIME with no more than "unsupported command". */
function nameTimeCommand(error: unknown): never {
  const isGenericRefusal = /^(?:ERR)?$/.test(errorCodeOf(error)) && !isTransient(error) && !isNotLetIn(error);
  if (!isGenericRefusal || !isErrorReply(error) || /\btime\b/i.test(error.message)) throw error;
  const message = `redis refuses the command TIME, which dlock needs. If it is behind a proxy, connect to it directly. It said: ${error.message}`;
  throw new LockBackendError(message, { cause: error, retryable: false, noEffect: true });
}

function checkRole(replication: string): void {
  if (!/^role:slave/m.test(replication)) return;
  const [, host] = /^master_host:(\S+)/m.exec(replication) ?? [];
  const [, port] = /^master_port:(\d+)/m.exec(replication) ?? [];
  const message = `redis is a replica, whose locks would exclude nobody: name its primary, ${host}:${port}, or use redis+sentinel:`;
  // Retryable: it may be about to become the primary.
  throw new LockBackendError(message, { retryable: true, noEffect: true });
}
