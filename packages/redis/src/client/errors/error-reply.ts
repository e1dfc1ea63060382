import { isNativeError } from "node:util/types";

/** Redis before 7 wraps the error of a command in a script, the whole of it or only its start. */
const wrapped = /^(?:ERR Error running script \(call to f_\w+\): )?(?:@user_script: ?\d+: )+-?(?=[A-Z]+ )/;
/** Later versions say at which line of the script it was. */
const inScript = /^ERR Error running script |, on @user_script:\d+\.$/;
/** Where the user lacks a right for a command in a script, no code comes first. */
const notPermitted =
  /^(?:ERR )?(?:Error running script .*?|@user_script: ?\d+: )?(?:ACL failure in script: |The user executing the script can't )/;

/** Codes of error replies after which the same command may succeed later. */
const transientCodes = [
  "LOADING",
  "READONLY",
  "MASTERDOWN",
  "CLUSTERDOWN",
  "TRYAGAIN",
  "BUSY",
  "OOM",
  "MOVED",
  "ASK",
  "NOSCRIPT",
  "NOREPLICAS",
  // Ends a WAIT when the primary is demoted.
  "UNBLOCKED",
  "MISCONF",
];

/** Start of the error reply of a server that has no more connections to give. */
const full = "ERR max number of clients";

/** Starts of the error replies of proxies (Envoy, Twemproxy) that have no answer of the server to pass on. */
const notPassedOn =
  /^(?:upstream (?:failure|protocol error)|no upstream host|ERR Connection (?:refused|reset|timed out))/;

/** Starts of the error replies of a server that does not let a user in. */
const notLetIn = ["WRONGPASS", "NOAUTH", "ERR invalid password"];

/** True if the error is an error reply of the server: it did not do what it was asked. */
export function isErrorReply(error: unknown): error is Error {
  // Not `instanceof`: Jest gives tests an `Error` of their own, which errors of a driver do not extend.
  return isNativeError(error) && error.name === "ReplyError";
}

/** Returns the code that Node gave to an error of a socket; `""` if there is none. */
export function codeOf(error: unknown): string {
  return isNativeError(error) && "code" in error ? String(error.code) : "";
}

/** Returns the code that an error reply begins with; `""` if there is none. The text behind it may quote anything, names of locks too. */
export function errorCodeOf(error: unknown): string {
  if (!isErrorReply(error)) return "";
  if (notPermitted.test(error.message)) return "NOPERM";
  return /^[A-Z]+/.exec(error.message.replace(wrapped, ""))?.[0] ?? "";
}

/** True if a script was stopped in the middle. */
export function wasStoppedMidway(error: unknown): boolean {
  return isErrorReply(error) && inScript.test(error.message);
}

/** True if the server does not let this user in. */
export function isNotLetIn(error: unknown): boolean {
  return isErrorReply(error) && notLetIn.some((start) => error.message.startsWith(start));
}

/** True if the server ends every connection with this reply: it has too many clients, or is in protected mode. */
export function letsNobodyIn(error: Error): boolean {
  return error.message.startsWith(full) || errorCodeOf(error) === "DENIED";
}

/** True if the server has no password, and refused the one that it was sent. */
export function isPasswordUnneeded(error: unknown): boolean {
  return isErrorReply(error) && /^ERR .*(?:without any password configured|no password is set)/.test(error.message);
}

/** True if the server said that the user lacks a right. */
export function isNotPermitted(error: unknown): boolean {
  return errorCodeOf(error) === "NOPERM";
}

/** True if the server is a replica, and takes no writes. */
export function isReadOnly(error: unknown): boolean {
  return errorCodeOf(error) === "READONLY";
}

/** True if the server does not know the digest of the script, which has to be sent in full. */
export function isUnknownScript(error: unknown): boolean {
  return errorCodeOf(error) === "NOSCRIPT";
}

/** True if a proxy answered for the server, which may have done what it was asked. */
export function isAnswerOfProxy(error: unknown): boolean {
  return isErrorReply(error) && notPassedOn.test(error.message);
}

/** True if the same command may succeed later: a connection that broke, a silent server, and some error replies. */
export function isTransient(error: unknown): boolean {
  if (!isErrorReply(error) || isAnswerOfProxy(error)) return true;
  return transientCodes.includes(errorCodeOf(error)) || error.message.startsWith(full);
}
