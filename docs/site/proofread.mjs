// Checks each page of the built site: it has a title and a description, and its links to places within pages arrive. The build checks links to pages.
import { builtPages, readPage } from "./pages.mjs";

const pages = new Map([...builtPages()].map(([address, file]) => [address, readPage(file)]));
const problems = [];
for (const [address, { title, description, links }] of pages) {
  if (title === "") problems.push(`${address} has no title`);
  if (description.length < 20) problems.push(`${address} has no description: "${description}"`);
  for (const link of links) {
    const { origin, pathname, hash } = new URL(link, `http://site${address}`);
    if (origin === "http://site" && pages.get(pathname)?.ids.has(decodeURIComponent(hash.slice(1))) !== true) {
      problems.push(`${address}: nothing is at ${link}`);
    }
  }
}
for (const problem of problems) console.error(problem);
console.log(`${pages.size} pages, ${problems.length} problems`);
process.exitCode = problems.length === 0 && pages.size > 50 ? 0 : 1;
