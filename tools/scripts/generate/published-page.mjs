const passage = /^<!-- unpublished: begin -->$[^]*?^<!-- unpublished: end -->$/gm;
const note = /The packages are not on npm yet.*?\.(?: |$)/gm;
const packing = /^npm run pack \S+(.*)\ncd \S+\n(?:npm install(.*)\n)?/gm;

/** Returns a page as it reads once the packages are on npm: without the notes that they are not, and without tarballs. */
export function publishedPage(text) {
  return text
    .replaceAll(passage, "")
    .replaceAll(note, "")
    .replaceAll(
      packing,
      (_, names, drivers = "") => `npm install @dlock/core${names.replaceAll(" ", " @dlock/")}${drivers}\n`,
    );
}
