/**
 * Returns the weight of a section in which the search found `word`. Guides rank above the reference, and both above
 * the pages for contributors. It runs in the browser, so it cannot use anything from outside its body.
 */
export function searchRank(address: string, word: string): number {
  // Many pages mention these words in passing, and word counts alone do not find the page that explains them.
  const mainPages = [
    ["throughput latency", "/docs/performance#"],
    ["instances", "/docs/jobs#scheduled-jobs"],
    ["permissions", "/docs/sql#permissions"],
    ["contention", "/docs/performance#hot-keys"],
    ["release", "/docs/locks#releasing"],
    ["express", "/docs/recipes/web-servers#"],
    ["add adding", "/docs/contributing/writing-an-adapter#"],
  ];
  if (mainPages.some(([words = "", page = ""]) => words.split(" ").includes(word) && address.startsWith(page))) {
    return 5;
  }
  // People search for what an error says.
  if (address.startsWith("/docs/errors")) return 1.2;
  if (
    /^\/(?:tools|docker|CONTRIBUTING|RELEASING|CHANGELOG|packages\/testbed|docs\/contributing\/(?:architecture|design))/.test(
      address,
    )
  ) {
    return 0.2;
  }
  if (/^\/docs\/(?:#|api|configuration-reference|contributing\/glossary|known-limits)|^\/examples/.test(address)) {
    return 0.3;
  }
  return address.startsWith("/docs/") ? 1 : 0.6;
}
