import type { FailureCodes } from "../contract/failure-codes.js";

/** The SQLSTATEs and SQLSTATE classes of PostgreSQL. Some poolers report XX000 when they are full. */
export const postgresCodes: FailureCodes = {
  transient: ["08", "40", "53", "55P03", "57", "58", "25006", "25P", "42P01", "XX000"],
  misconfigured: ["28", "3D000"],
  forbidden: ["42501"],
  full: ["53300"],
  readOnly: ["25006"],
  // PostgreSQL signals this with the error's severity instead of its code.
  endsSession: [],
  // A serialization failure, a deadlock, and the errors that result from creating a table concurrently, or while
  // its schema is being dropped.
  collided: ["40001", "40P01", "23505", "42P07", "42710", "3F000"],
  lockTimeout: ["55P03"],
  createTimeout: ["55P03"],
  missingTable: ["42P01"],
  foreignTable: ["42703", "42883"],
};
