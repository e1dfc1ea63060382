/** Bytes. The reply of a Redis in protected mode has more than a thousand. */
const longestRefusal = 4_000;
/** A server goes on after a command that it does not know, such as the `CLIENT SETINFO` of drivers. So this is not why a connection ended. */
const unknownCommand = /^ERR unknown (?:sub)?command/i;

/**
 * Remembers how a server began. One that lets nobody in, for want of a password or because it has too many clients, sends one error reply and ends the
 * connection, whatever it was asked.
 */
export class FirstWords {
  #said: string | undefined;

  heard(data: Buffer): void {
    this.#said = this.#said === undefined ? data.toString("latin1", 0, longestRefusal) : "";
  }

  /** The error reply, if the server said nothing else. */
  get refusal(): Error | undefined {
    const [, text] = /^-([^\r\n]+)\r\n$/.exec(this.#said ?? "") ?? [];
    if (text === undefined || unknownCommand.test(text)) return undefined;
    return Object.assign(new Error(text), { name: "ReplyError" });
  }
}
