/** The peer violated the database protocol: it is broken, malicious, or not a database server at all. */
export class ProtocolError extends Error {
  static {
    this.prototype.name = "ProtocolError";
  }
}
