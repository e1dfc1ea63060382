import { createHash } from "node:crypto";
import type { FencingToken } from "@dlock/core";
import { Batch } from "@dlock/core/adapter";
import type { Bindings } from "../../families/contract/database.js";
import { reservedKey } from "../../families/tables/stored-key.js";
import { defaultDeadline, type TokenTable } from "./token-table.js";

/** Holds that one statement asks about. */
const mostTogether = 500;

interface Question {
  readonly row: string;
  readonly revoked: () => void;
}

/**
 * Asks holders to give their locks up. Nobody else can end such a hold, because its connection may carry other locks. The request is a row in the table
 * of leases, which is tidied away like any other.
 */
export class Revocations {
  readonly #tokens: TokenTable;
  readonly #questions = new Batch<Question>((questions) => void this.#ask(questions), mostTogether);

  constructor(tokens: TokenTable) {
    this.#tokens = tokens;
  }

  async revoke(key: string, token: FencingToken): Promise<void> {
    const run = (sql: string, bindings: Bindings) => this.#tokens.query(sql, bindings, defaultDeadline());
    await this.#tokens.statements.nextToken(run, { key: rowOf(key, token), claim: "", owner: "revocation" });
  }

  /** Looks in the background, and calls `revoked` if the hold with this token is. */
  check(key: string, token: FencingToken, revoked: () => void): void {
    this.#questions.add({ row: rowOf(key, token), revoked });
  }

  async #ask(questions: readonly Question[]): Promise<void> {
    const rows = questions.map(({ row }) => row);
    // The hold does not depend on the answer, and its next renewal asks again.
    const found = await this.#tokens.leases.remaining(rows, { deadline: defaultDeadline() }).catch(() => undefined);
    for (const { row, revoked } of questions) if (found?.has(row)) revoked();
  }
}

function rowOf(key: string, token: FencingToken): string {
  return reservedKey(`revoked/${createHash("sha256").update(`${token} ${key}`).digest("hex")}`);
}
