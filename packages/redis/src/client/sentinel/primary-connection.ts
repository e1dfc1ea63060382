import type { Address } from "@dlock/core/adapter";
import { announcedAddressError, failoverError } from "../errors/lock-error.js";
import type { PrimaryUser, Sentinels } from "./sentinels.js";
import { nameOf } from "../driver/server-name.js";
import type { ConnectionEvents, OpenConnection, SingleConnection } from "../driver/single-connection.js";

/**
 * Creates a connection to the primary that the sentinels name, which closes when they start to replace that server.
 * `locate` translates the address that they announce into one that this process can reach.
 */
export async function openPrimary(
  sentinels: Sentinels,
  locate: (announced: Address) => Address,
  openerAt: (address: Address) => OpenConnection,
  events: ConnectionEvents,
): Promise<SingleConnection> {
  let hasLeft = false;
  const user: PrimaryUser = {
    demoted() {
      hasLeft = true;
      events.demoted();
    },
  };
  let address: Address;
  let connection: SingleConnection;
  try {
    address = locate(await sentinels.findPrimary(user));
    connection = await openerAt(address)(events);
  } catch (error) {
    sentinels.forget(user);
    throw error;
  }
  // After a blocked event loop, we may have sent a script to the old primary although the promotion was over. Its reply
  // can still arrive while the connection closes, and must not count.
  const rejectIfLeft = (): void => {
    if (hasLeft) throw failoverError();
  };
  return {
    get isReady() {
      return connection.isReady;
    },
    connect: () =>
      connection.connect().catch((error: unknown) => {
        throw announcedAddressError(nameOf(address), "the sentinels name", error);
      }),
    end() {
      sentinels.forget(user);
      connection.end();
    },
    send: (command, args) => connection.send(command, args),
    run: (call, withSource) => connection.run(call, withSource).finally(rejectIfLeft),
    subscribe: (channel, sharded) => connection.subscribe(channel, sharded),
    unsubscribe: (channel, sharded) => connection.unsubscribe(channel, sharded),
  };
}
