// Opens the built site in Chromium, at two widths and in both colour schemes, and types into its search what people look for.
// Arguments choose pages, such as `/docs/errors`. `--shots FOLDER` keeps a picture of each of them for people to look at.
// `CHROMIUM` names the browser's program, if it is not on the PATH under a usual name.
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { parseArgs } from "node:util";
import { ensureInstalled, findCommand } from "@dlock/testbed";
import { chromium, errors } from "playwright-core";
import { skippedStatus } from "../../tools/scripts/run.mjs";
import { builtPages, dist } from "./pages.mjs";

const widths = [390, 1280];
const schemes = ["light", "dark"];
/** The pages of which one has to come first in a search. */
const searches = {
  timeout: /^\/docs\/(?:errors#lock_timeout|locks#set-a-timeout)/,
  retry: /^\/docs\/locks#set-a-timeout-or-retry/,
  extend: /^\/docs\/locks#extend/,
  segment: /^\/docs\/performance#striped-locks/,
  release: /^\/docs\/locks#releas/,
  express: /^\/docs\/recipes\/web-servers/,
  reservation: /^\/docs\/recipes\/reservation/,
  debounce: /^\/docs\/recipes\/run-again/,
  lambda: /^\/docs\/bundlers#serverless/,
  serverless: /^\/docs\/bundlers#serverless/,
  pm2: /^\/docs\/shutdown#choosing-the-grace/,
  cron: /^\/docs\/jobs/,
  "redis failover": /^\/docs\/redis#failover/,
  LOCK_LOST: /^\/docs\/errors#lock_lost/,
  "postgres permissions": /^\/docs\/sql#permissions/,
  "prisma transaction": /^\/docs\/transactions/,
  "add a backend": /^\/docs\/contributing\/writing-an-adapter/,
  ECONNREFUSED: /^\/docs\/errors/,
  fencing: /^\/docs\/fencing/,
  redlock: /^\/docs\/redlock/,
  throughput: /^\/docs\/performance/,
  latency: /^\/docs\/performance/,
  contention: /^\/docs\/performance/,
  permissions: /^\/docs\/\w+#permissions/,
  stuck: /^\/docs\/troubleshooting#a-lock-is-stuck/,
  checklist: /^\/docs\/production/,
  "race condition": /^\/docs\/locks/,
  instances: /^\/docs\/jobs/,
  deadlock: /^\/docs\/(?:deadlocks|errors#(?:lock|self)_deadlock|locks#several-keys)/,
};
const browserCommands = ["chromium", "chromium-browser", "google-chrome"];
const debianChromium = "/usr/bin/chromium";
const types = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };

const { values, positionals } = parseArgs({ allowPositionals: true, options: { shots: { type: "string" } } });
let problemCount = 0;

/** Prints the problem at once, so that a later error does not hide it. */
function report(problem) {
  problemCount += 1;
  console.error(problem);
}

/** Serves the files of the site. */
async function serveSite(pages) {
  const server = createServer(({ url }, response) => {
    const file = pages.get(decodeURI(url)) ?? join(dist, url);
    if (!existsSync(file)) return response.writeHead(404).end();
    return response.setHeader("content-type", types[extname(file)] ?? "font/woff2").end(readFileSync(file));
  });
  await new Promise((resolve) => server.listen(0, "localhost", resolve));
  return { origin: `http://localhost:${server.address().port}`, close: () => server.close() };
}

/** Returns the beginnings of code blocks that are wider than their box. Runs in the browser. */
function cutText() {
  const cut = [...document.querySelectorAll(".vp-doc pre")].filter((box) => box.scrollWidth > box.clientWidth + 1);
  return cut.map(({ textContent }) => textContent.slice(0, 40));
}

/** Opens one page, and notes what is wrong with it. */
async function look(tab, address) {
  await tab.goto(address);
  for (const width of widths) {
    await tab.setViewportSize({ width, height: 900 });
    for (const colorScheme of schemes) {
      await tab.emulateMedia({ colorScheme });
      const excess = await tab.evaluate(() => document.documentElement.scrollWidth - innerWidth);
      if (excess > 0) report(`${address} is ${excess} px wider than a window of ${width} px (${colorScheme})`);
      for (const text of await tab.evaluate(cutText)) report(`${address} cuts off at ${width} px: ${text}`);
      const name = `${address.slice(1).replaceAll("/", "-") || "index"}-${width}-${colorScheme}.png`;
      if (values.shots !== undefined) await tab.screenshot({ path: join(values.shots, name), fullPage: true });
    }
  }
}

/** Types into the search, as a visitor does. */
async function search(tab, [words, expected]) {
  const results = tab.locator(".VPLocalSearchBox .result");
  await tab.locator("#localsearch-input").fill("");
  await results.first().waitFor({ state: "detached" });
  await tab.locator("#localsearch-input").fill(words);
  try {
    await results.first().waitFor();
  } catch (error) {
    if (!(error instanceof errors.TimeoutError)) throw error;
    report(`search for ${words}: nothing is found`);
    return;
  }
  const [first] = await results.evaluateAll((links) => links.map((link) => link.getAttribute("href")));
  if (!expected.test(first)) report(`search for ${words}: ${first} comes first, not ${expected}`);
}

/** Returns the path of the browser, or `undefined`. In CI the check must run, so it installs the browser or throws. */
async function findBrowser() {
  if (process.env.CHROMIUM) return findCommand(process.env.CHROMIUM) ?? process.env.CHROMIUM;
  const installed = browserCommands.map((command) => findCommand(command)).find((path) => path !== undefined);
  if (installed !== undefined || !process.env.CI) return installed;
  await ensureInstalled({ name: "Chromium", files: [debianChromium], apt: ["chromium"] });
  return debianChromium;
}

async function main() {
  const executablePath = await findBrowser();
  if (executablePath === undefined) {
    console.log("Chromium was not found, so no page was opened. Install it, or set CHROMIUM to its path.");
    process.exitCode = skippedStatus;
    return;
  }
  const all = builtPages();
  const pages = positionals.length === 0 ? [...all.keys()] : positionals;
  const { origin, close } = await serveSite(all);
  const browser = await chromium.launch({ executablePath });
  const tab = await browser.newPage({ baseURL: origin });
  tab.on("console", (message) => message.type() === "error" && report(`${tab.url()}: ${message.text()}`));
  tab.on("pageerror", ({ message }) => report(`${tab.url()}: ${message}`));
  for (const address of pages) await look(tab, address);
  await tab.keyboard.press("Control+k");
  for (const entry of Object.entries(searches)) await search(tab, entry);
  await browser.close();
  close();
  console.log(`${pages.length} pages, ${problemCount} problems`);
  process.exitCode = problemCount === 0 ? 0 : 1;
}

await main();
