import type { ScriptSource } from "./driver/script.js";
import type { ServerName } from "./driver/server-name.js";

/**
 * Tracks which scripts each server has received since the last connect, so that EVALSHA is only used when it should
 * succeed. A NOSCRIPT error costs a round trip, which a short lease may not have time for.
 */
export class KnownScripts {
  /** Each symbol identifies one upload of a script's source. */
  readonly #marks = new Map<ServerName, Map<ScriptSource, symbol>>();

  /**
   * Call this before sending a script. Returns the ID of its last upload, or `undefined` if the caller must send the
   * source now.
   */
  sending(server: ServerName, script: ScriptSource): symbol | undefined {
    const marks = this.#marks.get(server) ?? new Map<ScriptSource, symbol>();
    const mark = marks.get(script);
    if (mark === undefined) this.#marks.set(server, marks.set(script, Symbol(script.sha)));
    return mark;
  }

  /**
   * Handles a NOSCRIPT error. Several calls may get one at the same time. Comparing upload IDs makes only the first
   * resend the source, and the others are pipelined behind it.
   */
  lost(server: ServerName, script: ScriptSource, mark: symbol): void {
    const marks = this.#marks.get(server);
    if (marks?.get(script) === mark) marks.delete(script);
  }

  /** Call this on reconnect, because the server may have restarted or been replaced. */
  forget(): void {
    this.#marks.clear();
  }
}
