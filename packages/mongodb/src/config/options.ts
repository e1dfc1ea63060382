import { LockConfigError } from "@dlock/core";
import { checkFields, checkText, type ProviderContext } from "@dlock/core/adapter";

/** The options of `mongodbProvider`. */
export interface MongoDBOptions {
  /** The collection that stores the locks. All processes must use the same collection. Default: `"dlock"`. */
  readonly collection?: string | undefined;
  /** Receives the provider's notices instead of the `warning` event. It must not throw. */
  readonly emit?: ProviderContext["emit"] | undefined;
}

/** MongoDB limits `database.collection` to 255 bytes, of which the database name can take up to 63. */
const maxCollectionBytes = 191;

/** Returns the name of the collection. Throws `LockConfigError` for an unknown or invalid option. */
export function checkOptions(options: MongoDBOptions): string {
  checkFields("options", options, ["collection", "emit"]);
  const { collection = "dlock", emit } = options;
  checkText("collection", collection, undefined, maxCollectionBytes);
  if (/\$|^system\.|^\.|\.$|\.\./.test(collection)) {
    const accepted = 'a collection name without "$", the prefix "system." or an empty part between dots';
    throw new LockConfigError("collection", collection, accepted);
  }
  if (emit !== undefined && typeof emit !== "function") throw new LockConfigError("emit", emit, "a function");
  return collection;
}
