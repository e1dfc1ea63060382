/** Returns the weight of a place in the search: guides come before the reference, and both before what is for people who work on dlock. Runs in the browser, so it uses nothing from outside. */
export function searchRank(address: string): number {
  // People search for what an error says.
  if (address.startsWith("/docs/errors")) return 1.2;
  if (address === "/docs/writing-an-adapter#writing-an-adapter") return 1.5;
  if (/^\/(?:bench|chaos|access|docker|CONTRIBUTING|packages\/testbed|docs\/(?:architecture|design))/.test(address)) {
    return 0.2;
  }
  if (/^\/docs\/(?:api|configuration-reference|faults|performance|glossary)|^\/examples/.test(address)) return 0.3;
  return address.startsWith("/docs/") ? 1 : 0.6;
}
