// Starts the built application, runs the recipes in a route and a page, and buys one unit through each of two routes.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";

// A production build does not fall back to SQLite.
const env = { ...process.env, DLOCK_URL: "sqlite:./locks.db" };
const server = spawn("node", ["node_modules/next/dist/bin/next", "start", "--port", "0"], { env });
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
  assert.equal(await (await fetch(`${await address}/recipes`)).text(), "copies: 1");
  assert.match(
    await (await fetch(`${await address}/recipes-page`)).text(),
    new RegExp(`copies: ${process.env.COPIES}`),
  );
  const answers = [await fetch(`${await address}/sell`), await fetch(`${await address}/buy`, { method: "POST" })];
  console.log((await Promise.all(answers.map((answer) => answer.text()))).join(", "));
} finally {
  server.kill();
}
