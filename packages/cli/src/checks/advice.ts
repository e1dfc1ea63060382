import type { Finding } from "@dlock/core";

/** Patterns of messages from the operating system or a server, and the advice for each. The first match wins. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /which the cluster announces|which the sentinels name/,
    "start it, or let the servers announce addresses that you can reach",
  ],
  [/protected mode/, "give Redis a password"],
  [/ECONNREFUSED/, "start the server, or correct the port"],
  [/ENOTFOUND|EAI_AGAIN/, "check the host name and your DNS settings"],
  [/max number of clients|too many (?:clients|connections)/i, "close connections, or raise the limit of the server"],
  [/ETIMEDOUT|EHOSTUNREACH|no answer(?! from)|did not answer/, "check firewalls and the network path to the server"],
  [/does not accept writes/, "connect to a server that accepts writes"],
  [/processes that use it are not excluded/, "set schema in all processes, and remove the other table"],
  [/is not allowed to read the ACL/, "grant this user the admin permission on that node"],
];

/** Appends advice to a warning or failure whose message does not already explain what to do. */
export function withAdvice(finding: Finding): Finding {
  const [, remedy] = remedies.find(([cause]) => finding.level !== "ok" && cause.test(finding.message)) ?? [];
  if (remedy === undefined) return finding;
  // Redis follows "protected mode" with an explanation of about 1,000 characters, which is cut off here.
  return { ...finding, message: `${finding.message.replace(/(?<=protected mode) because .*/, "")}: ${remedy}` };
}
