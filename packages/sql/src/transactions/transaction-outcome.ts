import { isLockError, type LockError } from "@dlock/core";

type Outcome = NonNullable<LockError["transactionOutcome"]>;

/** Sets the error's `transactionOutcome`, and returns the error. */
export function withOutcome<Failure extends LockError>(outcome: Outcome, error: Failure): Failure {
  // Unlike an assignment, this does not throw for an error that the application has frozen.
  Reflect.set(error, "transactionOutcome", outcome);
  return error;
}

/** Tracks how far one call of `lockedTransaction` got, so that its error can say so. */
export class TransactionOutcome {
  #outcome: Outcome = "rolled-back";
  #hasTaskReturned = false;

  recordTaskReturn(): void {
    this.#hasTaskReturned = true;
  }

  /** This lasts even if a library runs the task again, because the earlier COMMIT may have taken effect. */
  recordPossibleCommit(): void {
    this.#outcome = "unknown";
  }

  recordCommit(): void {
    this.#outcome = "committed";
  }

  /** Adds the outcome to a dlock error. Errors of the application and of its driver stay unchanged. */
  label(error: unknown): unknown {
    return isLockError(error) ? withOutcome(this.#outcomeOf(error), error) : error;
  }

  #outcomeOf({ code, transactionOutcome = this.#outcome }: LockError): Outcome {
    // The task passed on the error of an inner `lockedTransaction`, so only a part of its work may be committed.
    if (!this.#hasTaskReturned) return transactionOutcome === this.#outcome ? transactionOutcome : "unknown";
    // The transaction is nested or was ended by the task, so other code decides what becomes of it.
    return code === "LOCK_CONFIG" ? "unknown" : transactionOutcome;
  }
}
