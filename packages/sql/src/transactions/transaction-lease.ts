import { shareLeases } from "./companion-leases.js";
import { Heartbeat } from "./heartbeat.js";
import { LeasePinning } from "./lease-pinning.js";
import { pauses, type TransactionWait, tryUntilTaken } from "./lock-attempts.js";
import { takeOwnLock } from "./own-lock.js";
import { notify, OwnPin } from "./own-pin.js";
import { findSchema } from "./table-schema.js";
import type { TransactionRunner } from "./transaction-runner.js";

/**
 * The strategy `version` in a transaction: it locks the row of the free lease, and so keeps everybody out until it ends. Where it cannot, or would not
 * see what the holder before it committed, a connection beside it takes the lease.
 */
export async function lockLease(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { family } = trx;
  const { own } = family;
  const find = async (deadline: number) => {
    if (own === undefined || (await trx.strictIsolation()) !== undefined) return undefined;
    const schema = await findSchema(trx, wait, wait.table, () => shareLeases(trx, wait), deadline);
    return own.lease(trx.tableIn(schema, wait.table), String(family.stored(wait.key)));
  };
  if (own !== undefined && (await takeOwnLock(trx, wait, find))) await notify(trx, wait);
  else await pinLease(trx, wait);
}

async function pinLease(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { key, table } = wait;
  const { soleWriter } = trx.family;
  const { value: leases, release } = shareLeases(trx, wait);
  const ownPin = new OwnPin(trx, wait, leases);
  // With an earlier lock the transaction became the only one that writes: no lease can be taken now, not even by this process on another connection.
  if (soleWriter !== undefined && ownPin.hasAny) {
    const isFree = async (deadline: number) => {
      if (await ownPin.holds(deadline)) return true;
      const schema = await leases.locate(deadline);
      await soleWriter.become(await trx.client.acquireConnection(), trx.tableIn(schema, table), deadline);
      return (await trx.count(soleWriter.findHolder(table), [key])) === 0;
    };
    await tryUntilTaken(wait, isFree, pauses()).finally(release);
    return;
  }
  const pinning = new LeasePinning(trx, wait, leases, ownPin);
  const heartbeat = new Heartbeat(trx);
  try {
    await tryUntilTaken(
      wait,
      (deadline) => pinning.tryAcquire(deadline),
      (signal) => heartbeat.during((over) => pinning.waitTurn(over), signal),
    );
  } finally {
    void pinning.leave().then(release);
  }
}
