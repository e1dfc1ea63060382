import { LockConfigError } from "@dlock/core";
import type { SqlExecutor } from "../../families/contract/sql-executor.js";

/** A client of Prisma or a transaction of it, with only what is used here. */
export interface PrismaLike {
  $queryRawUnsafe(sql: string, ...values: unknown[]): Promise<unknown>;
  $executeRawUnsafe(sql: string, ...values: unknown[]): Promise<number>;
  /** In a transaction, since Prisma 7: a savepoint. */
  $transaction?(work: () => Promise<void>): Promise<unknown>;
  /** Only a client has it. */
  $connect?(): Promise<void>;
}

/** An error of a driver adapter. */
interface AdapterError {
  readonly cause?: { readonly originalCode?: string; readonly originalMessage?: string; readonly severity?: string };
}

/** The error of Prisma after a failed statement. After a failed COMMIT, the adapter's error comes as it is. */
interface PrismaError extends AdapterError {
  readonly meta?: {
    readonly driverAdapterError?: AdapterError;
    /** Without a driver adapter, Prisma has the server's own code and words here. */
    readonly code?: string;
    readonly message?: string;
  };
}

/** Returns an executor on a client of Prisma or on a transaction of it. */
export function prismaExecutor(client: PrismaLike, dialect: SqlExecutor["dialect"]): SqlExecutor {
  if (typeof client?.$queryRawUnsafe !== "function") {
    throw new LockConfigError("client", client, "a client of Prisma or a transaction of it");
  }
  const isTransaction = client.$connect === undefined;
  const savepoint = async () => {
    await client
      .$transaction?.(async () => {})
      .catch((error: unknown) => {
        throw serverErrorOf(error);
      });
  };
  return {
    dialect,
    transaction: isTransaction ? client : undefined,
    // Its driver adapter prepares all other statements.
    ...(isTransaction && client.$transaction !== undefined && { savepoint }),
    async run(sql, values) {
      try {
        // One of them returns rows, the other their number.
        if (!/^(?:SELECT|SHOW)\b/i.test(sql)) {
          return { rows: [], affected: await client.$executeRawUnsafe(sql, ...values) };
        }
        const rows = (await client.$queryRawUnsafe(sql, ...values)) as readonly unknown[];
        return { rows, affected: rows.length };
      } catch (error) {
        throw serverErrorOf(error);
      }
    },
  };
}

/**
 * Returns the error of the server as its driver would have it, with the code that says whether it was a conflict. Any other error is
 * returned as it is.
 */
export function serverErrorOf(error: unknown): unknown {
  const known = error as PrismaError | undefined;
  const { driverAdapterError, code: own, message } = known?.meta ?? {};
  const said = (driverAdapterError ?? known)?.cause ?? { originalCode: own, originalMessage: message };
  const { originalCode: code = "", originalMessage, severity } = said as NonNullable<AdapterError["cause"]>;
  const isNumber = /^\d{4}$/.test(code);
  // MariaDB's own driver has errors that begin with 45, and may say that there was no answer. Those of PostgreSQL have a severity.
  const isOfDriver = code.startsWith("45") && severity === undefined;
  // A SQLSTATE of PostgreSQL has a digit, unlike EPIPE.
  if (!isNumber && (isOfDriver || !/^(?=.*\d)[\dA-Z]{5}$/.test(code))) return error;
  const fields = isNumber ? { errno: Number(code), sqlState: "" } : { code, severity: severity ?? "ERROR" };
  return Object.assign(new Error(originalMessage, { cause: error }), fields);
}
