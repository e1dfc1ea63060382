import type { ScriptSource } from "./driver/script.js";
import type { ServerName } from "./driver/server-name.js";

/**
 * Tracks which scripts each server has received since the last connect, so that EVALSHA is only used when it should
 * succeed. A NOSCRIPT error costs a round trip, which a short lease may not have time for.
 */
export class KnownScripts {
  /** Each symbol identifies one upload of a script's source. */
  readonly #uploads = new Map<ServerName, Map<ScriptSource, symbol>>();

  /**
   * Call this before sending a script. Returns the ID of its last upload, or `undefined` if the caller must send the
   * source now.
   */
  beforeSend(server: ServerName, script: ScriptSource): symbol | undefined {
    const uploads = this.#uploads.get(server) ?? new Map<ScriptSource, symbol>();
    const uploadId = uploads.get(script);
    if (uploadId === undefined) this.#uploads.set(server, uploads.set(script, Symbol(script.sha)));
    return uploadId;
  }

  /**
   * Handles a NOSCRIPT error. Several calls may get one at the same time. The upload IDs are compared so that only the
   * first call resends the source. The other calls are pipelined behind it.
   */
  invalidate(server: ServerName, script: ScriptSource, uploadId: symbol): void {
    const uploads = this.#uploads.get(server);
    if (uploads?.get(script) === uploadId) uploads.delete(script);
  }

  /** Call this on reconnect, because the server may have restarted or been replaced. */
  clear(): void {
    this.#uploads.clear();
  }
}
