/** The refusal from a server in protected mode is over 1,000 bytes long. */
const maxRefusalBytes = 4_000;
/**
 * An unknown command, such as a driver's `CLIENT SETINFO`, does not make the server close the connection, so this error
 * is never the cause.
 */
const unknownCommand = /^ERR unknown (?:sub)?command/i;

/**
 * Records the first data that a server sends. A server that refuses connections, because it has no password or too many
 * clients, sends one error reply and closes the connection, regardless of what the client sent.
 */
export class FirstReply {
  #text: string | undefined;

  record(data: Buffer): void {
    this.#text = this.#text === undefined ? data.toString("latin1", 0, maxRefusalBytes) : "";
  }

  /** The error reply, if it was the only data that the server sent. */
  get refusal(): Error | undefined {
    const [, text] = /^-([^\r\n]+)\r\n$/.exec(this.#text ?? "") ?? [];
    if (text === undefined || unknownCommand.test(text)) return undefined;
    return Object.assign(new Error(text), { name: "ReplyError" });
  }
}
