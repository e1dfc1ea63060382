import { tmpdir } from "node:os";
import { join } from "node:path";

/** The backend of the examples: `DLOCK_URL`, or an SQLite file that all processes on this machine share. */
export const lockUrl: string = process.env["DLOCK_URL"] || `sqlite:${join(tmpdir(), "dlock-examples.db")}`;
