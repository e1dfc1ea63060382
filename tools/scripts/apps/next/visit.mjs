// Starts the application that was built, and buys one unit at each of its two routes.
import { spawn } from "node:child_process";

const server = spawn("node", ["node_modules/next/dist/bin/next", "start", "--port", "0"]);
const address = new Promise((resolve, reject) => {
  let said = "";
  server.stdout.on("data", (text) => {
    said += text;
    const [url] = /http:\/\/localhost:\d+/.exec(said) ?? [];
    if (url) resolve(url);
  });
  server.stderr.pipe(process.stderr);
  server.on("close", () => reject(new Error(`it ended: ${said}`)));
});
try {
  const answers = [await fetch(`${await address}/sell`), await fetch(`${await address}/buy`, { method: "POST" })];
  console.log((await Promise.all(answers.map((answer) => answer.text()))).join(", "));
} finally {
  server.kill();
}
