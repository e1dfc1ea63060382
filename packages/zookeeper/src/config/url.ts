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

const accepted = "zookeeper://[user:password@]host[:port],…/chroot";
const defaultPort = 2_181;

/** The servers, the chroot and the connection settings from a URL. */
export interface EnsembleAddress {
  readonly servers: readonly Server[];
  /** The path under which dlock creates all its nodes, or `""` for the root. Undefined if the URL has no path. */
  readonly chroot: string | undefined;
  readonly auth: readonly Credentials[];
  /** Options for `node:tls`. Without them, the connection is unencrypted. */
  readonly tls: ConnectionOptions | undefined;
}

interface ServerEntry extends Password {
  readonly url: unknown;
  readonly tls?: object | undefined;
}

/** Parses a URL into the address and the query options. Throws a `LockConfigError` if the URL is invalid. */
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
  // If each server had its own credentials, all but the last server would be parsed as part of the first credentials.
  if (/^[^@]*@.*,/.test(user)) {
    return refuseUrl(url, `${accepted}: the user once, before the first server, with @ written as %40`);
  }
  const auth = at < 0 && password === undefined ? [] : [{ scheme: "digest", auth: credentialsOf(url, user, password) }];
  const { tls: wantsTls, ...options } = query;
  const address = {
    servers,
    chroot: path === "" ? undefined : chrootOf(url, path),
    auth,
    tls: requestedTls(url, wantsTls, tls),
  };
  return { address, query: options };
}

/**
 * Returns `user:password`, or a function that resolves with it if `readPassword` supplies the password. A colon in the
 * user name is rejected, because ZooKeeper splits at the first colon and would see a different user.
 */
function credentialsOf(url: unknown, userinfo: string, readPassword: ReadSecret | undefined): string | ReadSecret {
  const [user = "", ...password] = userinfo.split(":");
  const name = decodeUrlPart(url, user);
  if (name === "" || name.includes(":") || (password.length === 0 && readPassword === undefined)) {
    return refuseUrl(
      url,
      readPassword ? "user@ before the host, to name the user for the password" : "user:password before the @",
    );
  }
  return readPassword
    ? async () => `${name}:${await readPassword()}`
    : `${name}:${decodeUrlPart(url, password.join(":"))}`;
}

function chrootOf(url: unknown, path: string): string {
  // These characters suggest the rest of a password, or more servers. Treating that as a chroot would put the locks
  // under the wrong path, where they would not exclude other processes.
  if (/[@,]/.test(path)) {
    return refuseUrl(url, "one chroot, after the last server, with @ written as %40 and , as %2C");
  }
  const names = path
    .replace(/\/$/, "")
    .split("/")
    .slice(1)
    .map((name) => decodeUrlPart(url, name));
  if (!isValidChroot(names)) return refuseUrl(url, "a path of ZooKeeper as its chroot, outside of /zookeeper");
  return names.map((name) => `/${name}`).join("");
}

/** True if the path with these segments is a valid chroot for locks. */
export function isValidChroot(names: readonly string[]): boolean {
  const isInvalid = names.some((name) => /^\.{0,2}$/.test(name) || Array.from(name).some(isForbiddenInName));
  return !isInvalid && names[0] !== "zookeeper";
}
