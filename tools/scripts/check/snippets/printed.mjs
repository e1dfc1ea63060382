import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { startMariadb, startMongoDB, startPostgres, startRedis, startZooKeeper } from "@dlock/testbed";

/** The servers that printed programs connect to, and how to start one for the test. */
const servers = [
  ["redis://localhost:6379", startRedis],
  ["postgres://app:secret@localhost/app", startWithSchema],
  ["mysql://app:secret@localhost/app", startMariadb],
  ["zookeeper://localhost:2181", startZooKeeper],
  ["mongodb://localhost:27017/shop", startMongoDB],
];

/** The manual has its readers create this schema first. */
async function startWithSchema() {
  const server = await startPostgres();
  await server.query("CREATE SCHEMA dlock");
  return server;
}

/** Returns the pages that are written by hand: the API reference comes from comments. */
export function writtenPages() {
  const within = (folder) =>
    readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (/node_modules|\/(?:dist|\.\w+)$|^docs\/api$|^packages\/core\/errors\.md$/.test(path)) return [];
      return entry.isDirectory() ? within(path) : path.endsWith(".md") ? [path] : [];
    });
  const inRoot = ["README.md", "CONTRIBUTING.md", "RELEASING.md", "SECURITY.md", "SUPPORT.md"];
  return [...inRoot, ...["docs", "packages", "examples", "docker", "tools"].flatMap(within)];
}

/** Returns the code blocks of a page, each with the text before it and the expected output that follows it, if any. */
export function snippetsIn(page) {
  const text = readFileSync(page, "utf8");
  const blocks = [...text.matchAll(/^```(\w+)([^\n]*)\n([^]*?)^```$/gm)];
  return blocks.map(({ index, 1: language, 2: info, 3: code }, position) => {
    const [last, next] = [blocks[position - 1], blocks[position + 1]];
    const before = text.slice(last === undefined ? 0 : last.index + last[0].length, index);
    const output = next?.[2].includes("output") ? next[3] : undefined;
    const line = text.slice(0, index).split("\n").length;
    const name = `${page.replaceAll(/[^\w]+/g, "-")}-line-${line}`;
    const [runs, isCopy] = [/\brun\b/.test(info), /\bcopy\b/.test(info)];
    return { language, runs, isCopy, code, before, output, name, place: `${page}:${line}` };
  });
}

/** Returns the code with the address of a running server, and starts that server. */
export async function onServer(code) {
  for (const [url, start] of servers) {
    if (!code.includes(url)) continue;
    const server = await start();
    return { code: code.replaceAll(url, server.url), stop: () => server.stop() };
  }
  return { code, stop: () => {} };
}
