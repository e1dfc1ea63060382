import type { ConnectionOptions } from "node:tls";
import {
  decodeUrlPart,
  parseAddresses,
  type Password,
  type ReadSecret,
  refuseUrl,
  splitUrl,
  takePassword,
} from "@dlock/core/adapter";
import { requestedTls } from "@dlock/core/tls";
import { isForbiddenInName } from "../client/protocol/name-characters.js";
import type { Credentials } from "../client/transport/credentials.js";
import type { Server } from "../client/transport/server.js";

const accepted = "zookeeper://[user:password@]host[:port],…[/chroot]";
const defaultPort = 2_181;

/** The ensemble and the chroot that a URL names, and the way to connect. */
export interface EnsembleAddress {
  readonly servers: readonly Server[];
  /** The path of the node below which all our nodes are; `""` for the root. */
  readonly chroot: string;
  readonly auth: readonly Credentials[];
  /** Options of `node:tls`. Without them everything is sent in clear. */
  readonly tls: ConnectionOptions | undefined;
}

interface ServerEntry extends Password {
  readonly url: unknown;
  readonly tls?: object | undefined;
}

/** Splits a URL into the address and the options of its query. Throws a `LockConfigError` if it is invalid. */
export function parseUrl({ tls, ...entry }: ServerEntry): {
  readonly address: EnsembleAddress;
  readonly query: Record<string, string>;
} {
  const { url, password } = takePassword(entry.url, entry);
  if (typeof url !== "string") return refuseUrl(url, accepted);
  const { address: withoutQuery, query } = splitUrl(url);
  const [, authority = "", path = ""] = /^(?:zookeeper|zk):\/\/([^/#]*)(\/[^#]*)?$/is.exec(withoutQuery) ?? [];
  if (authority === "") return refuseUrl(url, accepted);
  const at = authority.lastIndexOf("@");
  const servers = parseAddresses(authority.slice(at + 1), defaultPort, url, accepted);
  const user = authority.slice(0, Math.max(at, 0));
  // All but the last server would be taken for the name of the user.
  if (/@.*,/.test(user)) {
    return refuseUrl(url, `${accepted}: the user once, before the first server, with @ written as %40`);
  }
  const auth = at < 0 && password === undefined ? [] : [{ scheme: "digest", auth: credentialsOf(url, user, password) }];
  const { tls: wantsTls, ...options } = query;
  const address = {
    servers,
    chroot: chrootOf(url, path),
    auth,
    tls: requestedTls(url, wantsTls, tls),
  };
  return { address, query: options };
}

/**
 * For ZooKeeper the user's name ends at the first colon, so a colon in it would make another user. `read`: reads the password if it is
 * not in the URL.
 */
function credentialsOf(url: unknown, userinfo: string, read: ReadSecret | undefined): string | ReadSecret {
  const [user = "", ...password] = userinfo.split(":");
  const name = decodeUrlPart(url, user);
  if (name === "" || name.includes(":") || (password.length === 0 && read === undefined)) {
    return refuseUrl(url, read ? "the user of the password before the host: user@" : "user:password before the @");
  }
  return read ? async () => `${name}:${await read()}` : `${name}:${decodeUrlPart(url, password.join(":"))}`;
}

function chrootOf(url: unknown, path: string): string {
  // The rest of a password, or more servers. Taken for a chroot, it would lead to other nodes, and locks there exclude nobody.
  if (/[@,]/.test(path)) {
    return refuseUrl(url, "one chroot, behind the last server, with @ written as %40 and , as %2C");
  }
  const names = path
    .replace(/\/$/, "")
    .split("/")
    .slice(1)
    .map((name) => decodeUrlPart(url, name));
  if (!isValidChroot(names)) return refuseUrl(url, "a path of ZooKeeper as its chroot, outside of /zookeeper");
  return names.map((name) => `/${name}`).join("");
}

/** True if locks can be kept below the path with these node names. */
export function isValidChroot(names: readonly string[]): boolean {
  const isInvalid = names.some((name) => /^\.{0,2}$/.test(name) || Array.from(name).some(isForbiddenInName));
  return !isInvalid && names[0] !== "zookeeper";
}
