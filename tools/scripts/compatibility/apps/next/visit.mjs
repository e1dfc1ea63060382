// Starts the built application, and buys one unit through each of its two routes.
import { spawn } from "node:child_process";

const server = spawn("node", ["node_modules/next/dist/bin/next", "start", "--port", "0"]);
const address = new Promise((resolve, reject) => {
  let printed = "";
  server.stdout.on("data", (text) => {
    printed += text;
    const [url] = /http:\/\/localhost:\d+/.exec(printed) ?? [];
    if (url) resolve(url);
  });
  server.stderr.pipe(process.stderr);
  server.on("close", () => reject(new Error(`The server exited: ${printed}`)));
});
try {
  const answers = [await fetch(`${await address}/sell`), await fetch(`${await address}/buy`, { method: "POST" })];
  console.log((await Promise.all(answers.map((answer) => answer.text()))).join(", "));
} finally {
  server.kill();
}
