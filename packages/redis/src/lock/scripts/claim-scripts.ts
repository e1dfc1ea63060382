import { forceReleaseScript } from "./force-release.js";
import { raiseScript } from "./raise.js";
import { releaseScript } from "./release.js";
import { renewAllScript } from "./renew-all.js";
import { renewScript } from "./renew.js";
import { revokeScript } from "./revoke.js";
import { testPublishingScript } from "./test-publishing.js";
import { tryScript } from "./try.js";
import { undoScript } from "./undo.js";

/**
 * The scripts that a layout provides. Another library's layout has its own scripts with the same arguments and replies.
 */
export interface ClaimScripts {
  readonly try: typeof tryScript;
  readonly renew: typeof renewScript;
  readonly renewAll: typeof renewAllScript;
  readonly raise: typeof raiseScript;
  readonly release: typeof releaseScript;
  readonly undo: typeof undoScript;
  readonly forceRelease: typeof forceReleaseScript;
  readonly revoke: typeof revokeScript;
  /** Only for layouts in which a release must notify the next claim in a queue. */
  readonly testPublishing?: typeof testPublishingScript;
}

/** The scripts of dlock's native layouts. */
export const nativeScripts: ClaimScripts = {
  try: tryScript,
  renew: renewScript,
  renewAll: renewAllScript,
  raise: raiseScript,
  release: releaseScript,
  undo: undoScript,
  forceRelease: forceReleaseScript,
  revoke: revokeScript,
  testPublishing: testPublishingScript,
};
