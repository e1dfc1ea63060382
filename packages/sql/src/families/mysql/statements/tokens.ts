// An UPDATE cannot use `RETURNING` on MySQL and MariaDB, so a token is returned through LAST_INSERT_ID. A trigger on
// the table clears that ID in the reply, or an AUTO_INCREMENT column replaces it, and the token is then read back.
import type { Bindings } from "../../contract/database.js";
import { readerPrefix, type RunStatement, type ServerLeaseStatements } from "../../contract/statements/leases.js";
import { canIncrement } from "../../tables/corrupt-row.js";
import { textOf } from "../../tables/stored-key.js";
import { throwAsUnknown } from "../../transport/error-code.js";
import { ifWritable } from "../read-only.js";
import { dayAgo, now, today } from "./clock.js";

/** The number of affected rows after an upsert has changed a row. A new row counts 1, and so may an unchanged one. */
export const changedRow = 2;

/** The values of a row that only issues tokens and is not a lease. */
export const tokenRow: string = `:key, :claim, :owner, LAST_INSERT_ID(${now}), ${ifWritable("0")}, ${today}`;

/**
 * Builds the part after INSERT of a statement that issues the next token as its insert ID. `source` is a VALUES list or
 * a SELECT that yields `tokenRow`. An insert ID of 0 signals that `condition` was false. Assignments are applied
 * from left to right, so `version` must come last.
 */
export const issueToken = (table: string, source: string, condition: string = canIncrement("version")): string =>
  `INTO ${table} (\`key\`, claim, owner, version, expires, day)
${source} ON DUPLICATE KEY UPDATE
  claim = IF(${condition}, :claim, claim), owner = IF(${condition}, :owner, owner),
  day = IF(${condition}, ${today}, day),
  version = IF(${condition}, LAST_INSERT_ID(GREATEST(version + 1, ${now})), IF(LAST_INSERT_ID(0) = 0, version, NULL))`;

/**
 * Follows `issueToken`, and selects its token, if any. The token of a new row is the time, which tells it from the value
 * of an AUTO_INCREMENT column.
 */
export const selectToken: string = `SELECT CAST(LAST_INSERT_ID() AS CHAR) AS token FROM DUAL
WHERE LAST_INSERT_ID() <> 0 AND (ROW_COUNT() <> 1 OR LAST_INSERT_ID() BETWEEN ${dayAgo} AND ${now})`;

/** Implements `TokenGuard`. It stays true after the assignment of `claim`, because a reader writes the same prefix. */
const passesGuard = `${canIncrement("version")} AND (version <= CAST(:ceiling AS SIGNED)
  OR CAST(:reader AS SIGNED) = 1 AND LEFT(claim, ${readerPrefix.length}) = '${readerPrefix}')`;

export function tokenIssuer(table: string): ServerLeaseStatements["nextToken"] {
  const incrementVersion = `INSERT ${issueToken(table, `VALUES (${tokenRow})`)}`;
  const guardedIncrement = `INSERT ${issueToken(table, `VALUES (${tokenRow})`, passesGuard)}`;
  let hasTrigger = false;
  return async (run, bindings, guard) => {
    if (guard && hasTrigger) {
      // A later request could not read the token back, because concurrent readers replace each other's.
      const [row] = (await run(`${guardedIncrement};\n${selectToken}`, { ...bindings, ...guard })).rows;
      return row && BigInt(textOf(row["token"]));
    }
    const { affected, insertId } = await run(guard ? guardedIncrement : incrementVersion, { ...bindings, ...guard });
    if (insertId !== 0n) return insertId;
    if (guard === undefined) return readToken(run, table, bindings);
    // A hidden token counts as a refusal, after which the caller asks for another one.
    hasTrigger ||= affected === changedRow;
    return undefined;
  };
}

/** Resolves with `undefined` if the row is corrupt, or if another claim has written it since. */
export async function readToken(
  run: RunStatement,
  table: string,
  bindings: Bindings,
  condition = "TRUE",
): Promise<bigint | undefined> {
  const sql = `SELECT version AS token FROM ${table}
WHERE \`key\` = :key AND claim = :claim AND version > 0 AND ${canIncrement("version")} AND ${condition}`;
  const [row] = (await run(sql, bindings).catch(throwAsUnknown)).rows;
  return row && BigInt(textOf(row["token"]));
}
