import { type Address, delay, onAbort } from "@dlock/core/adapter";
import { askInClear, leadingText } from "@dlock/core/tls";
import type { DriverConnection } from "../families/contract/driver/driver-connection.js";
import { ProtocolError } from "../families/transport/error-code.js";

/** If the login takes longer than this, dlock probes what is listening on the port. */
const probeAfterMs = 500;
const probeTimeoutMs = 500;

/**
 * Logs in. If `failed` aborts before that, the connection is destroyed. With `shouldProbe`, the call fails early if the
 * port belongs to something other than a database.
 */
export async function logIn(driver: DriverConnection, shouldProbe: boolean, failed: AbortSignal): Promise<void> {
  const done = new AbortController();
  let stop = (): void => {};
  // mysql2 never settles a login whose connection was destroyed.
  const aborted = new Promise<never>((_, reject) => {
    stop = onAbort(failed, () => {
      driver.destroy();
      reject(failed.reason as Error);
    });
  });
  const connected = driver.connect();
  const { address } = driver;
  const probeThenConnect = async () => {
    const wrongService = address && shouldProbe ? await detectWrongService(address, done.signal) : undefined;
    // Some poolers also serve HTTP on the same port, so trust the probe only if the driver has received nothing.
    if (wrongService && !driver.hasReceivedData) throw wrongService;
    return connected;
  };
  await Promise.race([connected, probeThenConnect(), aborted]).finally(() => done.abort());
  stop();
}

/**
 * Resolves with an error if something other than a database listens at the address. Without this probe both sides could
 * wait forever: a MySQL client waits for the server's greeting, and a web server waits for a request. Resolves with
 * `undefined` if it may be a database, or if `done` aborts.
 */
async function detectWrongService(address: Address, done: AbortSignal): Promise<ProtocolError | undefined> {
  await delay(probeAfterMs, { background: true, signal: done });
  if (done.aborted) return undefined;
  const reply = await askInClear(address, "GET / HTTP/1.0\r\n\r\n", { timeout: probeTimeoutMs, background: true });
  // A database either closes the connection or starts its reply with a binary length, never with readable text.
  const text = leadingText(reply);
  return text === undefined
    ? undefined
    : new ProtocolError(`something other than a database is listening there, and it replied ${JSON.stringify(text)}`);
}
