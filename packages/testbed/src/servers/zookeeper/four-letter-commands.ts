import { connect } from "node:net";
import { loopback } from "../../network/free-port.js";
import { settledWithin } from "../../processes/until.js";

/** ZooKeeper's four-letter admin commands. Each command needs its own connection. */
export type FourLetterCommand = "ruok" | "srvr" | "mntr" | "wchs" | "wchc" | "wchp" | "dump" | "cons" | "conf";

/** Sends a command and resolves with the response. Rejects after 5 seconds. */
export async function sendCommand(command: FourLetterCommand, port: number, host: string = loopback): Promise<string> {
  const socket = connect({ port, host });
  const response = new Promise<string>((resolve, reject) => {
    let received = "";
    socket
      .setEncoding("utf8")
      .on("data", (data) => {
        received += data;
        // A server that is still starting may leave the connection open after this response.
        if (received.endsWith("is not currently serving requests\n")) resolve(received);
      })
      .once("error", reject)
      .once("close", () => resolve(received));
  });
  socket.write(command);
  try {
    return await settledWithin(5_000, response, `${command} to ${host}:${port}`);
  } finally {
    socket.destroy();
  }
}
