import { type Lock, LockBackendError, type Locks, LockTimeoutError } from "@dlock/core";
import { wantedSignal } from "@dlock/core/recipes";
import { ERRORS, type Locker } from "@tus/server";

/** Returns a locker for the `locker` option of a tus server. `waitTimeout` must exceed its `lockDrainTimeout`. */
export function tusLocker(locks: Locks, waitTimeout = 30_000): Locker {
  return {
    newLock(id) {
      let held: Lock | undefined;
      return {
        async lock(signal, requestRelease) {
          try {
            held = await locks.acquire(`upload:${id}`, { signal, waitTimeout });
            held.throwIfLost();
            // The request has to stop writing when another request wants the upload, and also when the lock is lost.
            for (const stop of [wantedSignal(held), held.signal]) {
              stop.addEventListener("abort", () => void requestRelease());
            }
          } catch (error) {
            // tus does not call `unlock` after `lock` has failed.
            await held?.release();
            if (error instanceof LockBackendError) {
              // Without a `body`, tus sends the client the error's message, which contains the backend's address.
              throw Object.assign(error, { status_code: 503, body: "Cannot lock the upload. Try again later.\n" });
            }
            throw error instanceof LockTimeoutError ? ERRORS.ERR_LOCK_TIMEOUT : error;
          }
        },
        async unlock() {
          await held?.release();
        },
      };
    },
  };
}
