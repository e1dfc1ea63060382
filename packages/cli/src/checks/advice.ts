import type { Finding } from "@dlock/core";

/** Causes whose message comes from the system or a server, and what to do about each. The first one that fits counts. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /which the cluster announces|which the sentinels name/,
    "start it, or let the servers announce addresses that you can reach",
  ],
  [/protected mode/, "give Redis a password"],
  [/ECONNREFUSED/, "start the server, or correct the port"],
  [/ENOTFOUND|EAI_AGAIN/, "correct the name of the host, or the DNS"],
  [/max number of clients|too many (?:clients|connections)/i, "close connections, or raise the limit of the server"],
  [
    /ETIMEDOUT|EHOSTUNREACH|no answer(?! from)|did not answer/,
    "look at firewalls and the network on the way to the server",
  ],
  [/takes no writes/, "connect to a server that takes writes"],
  [/processes that use it are not excluded/, "set schema in all processes, and remove the other table"],
  [/may not read who else may change/, "grant this user the right admin there"],
];

/** Returns the finding with what to do, where its message does not say that. */
export function withAdvice(finding: Finding): Finding {
  const [, remedy] = remedies.find(([cause]) => finding.level !== "ok" && cause.test(finding.message)) ?? [];
  if (remedy === undefined) return finding;
  // Redis explains this one in a thousand characters.
  return { ...finding, message: `${finding.message.replace(/(?<=protected mode) because .*/, "")}: ${remedy}` };
}
