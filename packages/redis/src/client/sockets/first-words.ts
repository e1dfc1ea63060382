/** The refusal from a server in protected mode is over 1,000 bytes long. */
const longestRefusal = 4_000;
/**
 * An unknown command, such as a driver's `CLIENT SETINFO`, does not make the server close the connection, so this error
 * is never the cause.
 */
const unknownCommand = /^ERR unknown (?:sub)?command/i;

/**
 * Records the first data that a server sends. A server that refuses connections, because it has no password or too many
 * clients, sends one error reply and closes the connection, regardless of what the client sent.
 */
export class FirstWords {
  #said: string | undefined;

  heard(data: Buffer): void {
    this.#said = this.#said === undefined ? data.toString("latin1", 0, longestRefusal) : "";
  }

  /** The error reply, if it was the only data that the server sent. */
  get refusal(): Error | undefined {
    const [, text] = /^-([^\r\n]+)\r\n$/.exec(this.#said ?? "") ?? [];
    if (text === undefined || unknownCommand.test(text)) return undefined;
    return Object.assign(new Error(text), { name: "ReplyError" });
  }
}
