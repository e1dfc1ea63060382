import { type Address, delay, onAbort } from "@dlock/core/adapter";
import { askInClear, leadingText } from "@dlock/core/tls";
import type { DriverConnection } from "../families/contract/driver/driver-connection.js";
import { ProtocolError } from "../families/transport/protocol-error.js";

/** ms without a log-in after which it is worth a look who listens there. */
const slowLogin = 500;
/** ms that the other side has for its answer. */
const answerTimeout = 500;

/** Resolves after the log-in. Until then, `failed` destroys the connection. `probes`: rejects early if something else than a database listens there. */
export async function logIn(driver: DriverConnection, probes: boolean, failed: AbortSignal): Promise<void> {
  const done = new AbortController();
  const stop = onAbort(failed, () => driver.destroy());
  const connected = driver.connect();
  const { address } = driver;
  const probed = async () => {
    const stranger = address && probes ? await strangerAt(address, done.signal) : undefined;
    // Some poolers answer web browsers too, on the same port.
    if (stranger && !driver.heard) throw stranger;
    return connected;
  };
  await Promise.race([connected, probed()]).finally(() => done.abort());
  stop();
}

/**
 * Resolves with an error if something else than a database listens at the address. Without this, both sides could be silent for ever: MySQL
 * speaks first, and a web server waits to be asked. Resolves with `undefined` if it may be a database, or `done` aborted.
 */
async function strangerAt(address: Address, done: AbortSignal): Promise<ProtocolError | undefined> {
  await delay(slowLogin, { background: true, signal: done });
  if (done.aborted) return undefined;
  const answer = await askInClear(address, "GET / HTTP/1.0\r\n\r\n", { timeout: answerTimeout, background: true });
  // Databases begin with the length of what they say, or hang up.
  const said = leadingText(answer);
  return said === undefined ? undefined : new ProtocolError(`no database answers there, but ${JSON.stringify(said)}`);
}
