import { isLockError, type LockError } from "@dlock/core";

type Outcome = NonNullable<LockError["transactionOutcome"]>;

export function withOutcome<Failure extends LockError>(outcome: Outcome, error: Failure): Failure {
  // Unlike an assignment, this does not throw for an error that the application has frozen.
  Reflect.set(error, "transactionOutcome", outcome);
  return error;
}

/** The errors with which a call of `lockedTransaction` has rejected. Their outcome is about that call's transaction. */
const reportedErrors = new WeakSet<LockError>();

/** Tracks how far one call of `lockedTransaction` got, so that its error can say so. */
export class TransactionOutcome {
  #outcome: Outcome = "rolled-back";
  #hasTaskReturned = false;
  #mayHaveCommittedEarlier = false;

  /** Some libraries run the task again after a COMMIT that failed, but that may have taken effect. */
  recordTaskStart(): void {
    this.#mayHaveCommittedEarlier = this.#outcome === "unknown";
  }

  recordTaskReturn(): void {
    this.#hasTaskReturned = true;
  }

  recordPossibleCommit(): void {
    this.#outcome = "unknown";
  }

  recordCommit(): void {
    this.#outcome = "committed";
  }

  /** Adds the outcome to a dlock error. Errors of the application and of its driver stay unchanged. */
  label(error: unknown): unknown {
    if (!isLockError(error)) return error;
    withOutcome(this.#outcomeOf(error), error);
    reportedErrors.add(error);
    return error;
  }

  #outcomeOf(error: LockError): Outcome {
    const { code, transactionOutcome = this.#outcome } = error;
    // A task or a hook can pass on the error of another transaction. One field then has to be true of both.
    if (reportedErrors.has(error) && transactionOutcome !== this.#outcome) return "unknown";
    // The transaction is nested or was ended by the task, so other code decides what becomes of it.
    if (code === "LOCK_CONFIG" && this.#hasTaskReturned) return "unknown";
    if (transactionOutcome === "rolled-back" && this.#mayHaveCommittedEarlier) return "unknown";
    return transactionOutcome;
  }
}
