import { createHash } from "node:crypto";
import type { FencingToken } from "@dlock/core";
import { Batch } from "@dlock/core/adapter";
import type { Bindings } from "../../families/contract/database.js";
import { reservedKey } from "../../families/tables/stored-key.js";
import { defaultDeadline, type TokenTable } from "./token-table.js";

const maxBatchSize = 500;

interface RevocationCheck {
  readonly row: string;
  readonly onRevoked: () => void;
}

/**
 * Requests that holders release their locks. Another process cannot end such a hold by force, because the holder's
 * connection may carry other locks. A request is a row in the lease table, which the normal sweep deletes later.
 */
export class Revocations {
  readonly #tokens: TokenTable;
  readonly #checks = new Batch<RevocationCheck>((checks) => {
    void this.#runChecks(checks);
  }, maxBatchSize);

  constructor(tokens: TokenTable) {
    this.#tokens = tokens;
  }

  revoke(key: string, token: FencingToken): Promise<void> {
    return this.#write(rowKey("revoked", key, token));
  }

  /** Stops an attempt that has the token from turning into a hold. Unlike `revoke`, it affects no current holder. */
  withdraw(key: string, token: FencingToken): Promise<void> {
    return this.#write(rowKey("withdrawn", key, token));
  }

  /** Checks in the background whether the hold with this token was revoked, and calls `onRevoked` if so. */
  check(key: string, token: FencingToken, onRevoked: () => void): void {
    this.#checks.add({ row: rowKey("revoked", key, token), onRevoked });
  }

  async isWithdrawn(key: string, token: FencingToken, deadline: number): Promise<boolean> {
    const row = rowKey("withdrawn", key, token);
    return (await this.#tokens.leases.remaining([row], { deadline })).has(row);
  }

  async #write(row: string): Promise<void> {
    const run = (sql: string, bindings: Bindings) => this.#tokens.query(sql, bindings, defaultDeadline());
    await this.#tokens.statements.nextToken(run, { key: row, claim: "", owner: "revocation" });
  }

  async #runChecks(checks: readonly RevocationCheck[]): Promise<void> {
    const rows = checks.map(({ row }) => row);
    // Errors can be ignored: the hold does not depend on this check, and its next renewal checks again.
    const found = await this.#tokens.leases.remaining(rows, { deadline: defaultDeadline() }).catch(() => undefined);
    for (const { row, onRevoked } of checks) if (found?.has(row)) onRevoked();
  }
}

function rowKey(kind: "revoked" | "withdrawn", key: string, token: FencingToken): string {
  return reservedKey(`${kind}/${createHash("sha256").update(`${token} ${key}`).digest("hex")}`);
}
