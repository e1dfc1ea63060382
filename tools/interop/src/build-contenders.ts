import { languages, programIn } from "./programs.js";

/**
 * Builds the contenders before the first test, whose timeout would otherwise include the download of their libraries.
 * A test that needs a failed build repeats it, and then skips or reports the error.
 */
export async function setup(): Promise<void> {
  await Promise.allSettled(languages.map(programIn));
}
