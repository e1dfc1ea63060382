import { createReadStream } from "node:fs";
import { checkText } from "../contract/text.js";
import { isLockError, LockBackendError, LockConfigError } from "../errors/errors.js";
import { messageOf } from "../errors/masked.js";
import { monotonicNow } from "../time/clock.js";
import { withDeadline } from "../time/with-deadline.js";
import { decode } from "./decode.js";
import { wholePath } from "./working-directory.js";

/**
 * A secret: text, or a function that returns it. The function is called before each connect, for tokens that live for a
 * short time.
 */
export type Secret = string | (() => string | Promise<string>);

/**
 * Reads the present value of a secret. Rejects with `LockBackendError` when another try may succeed, and with
 * `LockConfigError` when none can.
 */
export type ReadSecret = () => Promise<string>;

/** The options of an entry that give the password of the user in its URL. */
export interface Password {
  readonly password?: Secret | undefined;
  /** The path of a file with the password, which is read before each connect. One line break at its end is left out. */
  readonly passwordFile?: string | undefined;
}

/** The names of the options in `Password`. */
export const passwordFields: readonly string[] = ["password", "passwordFile"];

/**
 * ms that a function for a secret may take. Less than the usual `backendTimeout`: otherwise the call would blame the
 * backend.
 */
const readTimeout = 5_000;

/** Bytes; the tokens of cloud services have some thousands. */
const longestSecret = 100_000;

const userinfo = /^[a-z][a-z\d+.-]*:\/\/[^/?#@:]*:[^/?#]+@/i;
const fileInUrl = /^([a-z][a-z\d+.-]*:\/\/[^/?#@:]*):\$\{file:([^{}?#]+)\}@/i;

/**
 * Finds the password for a URL: in the options beside it, or in the file that the URL names in place of it,
 * `//user:${file:path}@host`. Returns the URL without the file, and a function that reads the password; `undefined`:
 * there is none to read, but the URL may have one in it. Throws `LockConfigError` when there are two. White space around the URL is left
 * out: some files with variables keep it, and it would be a part of a name.
 */
export function takePassword<Url>(
  url: Url,
  { password, passwordFile }: Password,
): { readonly url: Url; readonly password: ReadSecret | undefined } {
  const text = typeof url === "string" ? url.trim() : "";
  const [whole = "", start = "", file] = fileInUrl.exec(text) ?? [];
  const places = [userinfo.test(text) || file, password, passwordFile].filter((place) => place);
  if (places.length > 1) {
    throw new LockConfigError("password", "…", "a single place for it: the URL, the option password or passwordFile");
  }
  if (file !== undefined) {
    return { url: `${start}@${text.slice(whole.length)}` as Url, password: secretFile("url", file) };
  }
  const place = typeof url === "string" ? (text as Url) : url;
  if (passwordFile !== undefined) return { url: place, password: secretFile("passwordFile", passwordFile) };
  return { url: place, password: password === undefined ? undefined : secretOf("password", password) };
}

/** Returns the function that reads a secret. Throws `LockConfigError` if the value is not a secret. */
export function secretOf(field: string, secret: unknown): ReadSecret {
  if (typeof secret !== "function") {
    if (typeof secret !== "string" || secret === "") {
      throw new LockConfigError(
        field,
        typeof secret,
        "text that is not empty, or a function that returns it or a promise of it",
      );
    }
    return async () => secret;
  }
  const late = () => unread(field, `its function gave nothing for ${readTimeout} ms`);
  return () =>
    readRenewable(secret, async () => {
      let said: unknown;
      try {
        said = await withDeadline(async () => secret() as unknown, monotonicNow() + readTimeout, late, {
          background: true,
        });
      } catch (error) {
        throw isLockError(error) ? error : unread(field, `its function failed: ${messageOf(error)}`, error);
      }
      if (typeof said === "string" && said !== "") return said;
      throw new LockConfigError(field, typeof said, "a function that returns text, or a promise of it");
    });
}

/**
 * Returns the function that reads a secret from a file. No error shows the path: it may be the secret itself, in the
 * wrong place.
 */
export function secretFile(field: string, path: string): ReadSecret {
  const file = wholePath(checkText(field, path, undefined, Number.POSITIVE_INFINITY));
  const read: ReadSecret = () =>
    readRenewable(read, async () => {
      const content = await readBeginning(file, longestSecret + 1).catch((error: NodeJS.ErrnoException) =>
        refuse(error.code),
      );
      if (content.length > longestSecret) refuse(`it has more than ${longestSecret} bytes`);
      return decode(content).replace(/\r?\n$/, "") || refuse("it is empty");
    });
  return read;

  function refuse(why: string | undefined): never {
    throw new LockConfigError(field, "…", `the path of a file with the secret in it (${why})`);
  }
}

/** Reads the first bytes of a file. */
async function readBeginning(file: string, bytes: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const part of createReadStream(file, { end: bytes - 1 })) parts.push(part as Buffer);
  return Buffer.concat(parts);
}

const worked = new WeakSet<object>();

/**
 * Reads a value that is renewed while the process runs, such as a certificate. Resolves with the result of `read`.
 * Rejects with `LockConfigError` when the first value is wrong. When it was good before, it rejects with a retryable
 * `LockBackendError`: somebody is about to replace the value. `source` has to be the same object for each reading.
 */
export async function readRenewable<Value>(source: object, read: () => Promise<Value>): Promise<Value> {
  try {
    const value = await read();
    worked.add(source);
    return value;
  } catch (error) {
    if (!(error instanceof LockConfigError) || !worked.has(source)) throw error;
    throw unread(error.field, `what was good before is not now: ${error.message}`, error);
  }
}

function unread(field: string, why: string, cause?: unknown): LockBackendError {
  return new LockBackendError(`${field} is not known at present: ${why}`, { cause, retryable: true, noEffect: true });
}
