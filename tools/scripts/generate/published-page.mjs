const passage = /^<!-- unpublished: begin -->$[^]*?^<!-- unpublished: end -->$/gm;
const note = /The packages are not on npm yet.*?\.(?: |$)/gm;
const packing = /^npm run pack\nclone="\$PWD"\ncd \.\.\n/gm;
const vendoring = /^mkdir -p vendor\ncp (.+) vendor\/\nnpm install \.\/vendor\/dlock-\*\.tgz/gm;

/** Returns a page as it reads once the packages are on npm: without the notes that they are not, and without tarballs. */
export function publishedPage(text) {
  return text
    .replaceAll(passage, "")
    .replaceAll(note, "")
    .replaceAll(packing, "")
    .replaceAll(vendoring, (_, paths) => `npm install ${paths.replaceAll(/\S+\/dlock-(\w+)-\S+/g, "@dlock/$1")}`);
}
