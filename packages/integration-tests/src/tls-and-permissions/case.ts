import type { CertificateAuthority, Certificate } from "@dlock/testbed";

export const columns = [
  "TLS verified",
  "private CA",
  "client certificate",
  "wrong host",
  "expired",
  "plain port",
  "password",
  "ACL",
] as const;
export type Column = (typeof columns)[number];

/** The argument of `createLocks`. */
export interface Entry {
  readonly url: string;
  readonly tls?: Readonly<Record<string, string>>;
  readonly [option: string]: unknown;
}

/** One way to connect to a server. */
export interface Case {
  readonly column: Column;
  readonly what: string;
  readonly entry: Entry;
  /** True if the servers' CA is in Node's trust store. Default: false. */
  readonly trusting?: boolean;
}

/** All cases for one backend. */
export interface Backend {
  readonly name: string;
  readonly cases: readonly Case[];
}

/** The servers of one row, or of several that share them. */
export interface Servers {
  readonly backends: readonly Backend[];
  stop(): Promise<void>;
}

/** The certificates of a run. None covers `localhost`, which therefore serves as the wrong host name. */
export interface Certificates {
  readonly authority: CertificateAuthority;
  readonly valid: Certificate;
  readonly expired: Certificate;
  readonly client: Certificate;
  /** A certificate of another authority. */
  readonly foreign: Certificate;
}

/** The URLs to test. All except `anonymous` include a user and a password. */
export interface ServerUrls {
  readonly secure: string;
  /** For backends whose URL needs a parameter to enable TLS without the `tls` option. Default: `secure`. */
  readonly byUrl?: string;
  /** A server or user that requires a client certificate. */
  readonly mutualTls?: string;
  readonly expired: string;
  /** A port that does not speak TLS. */
  readonly plain: string;
  /** A TLS port, in a URL that does not enable TLS. */
  readonly inClear: string;
  readonly anonymous: string;
  readonly wrongPassword?: string;
  /** A user that can log in but has no permission to use the locks. */
  readonly unprivileged?: string;
}

/** Returns the cases that all backends share. `unprivilegedOptions` has extra options for the user without permissions. */
export function casesOf(
  servers: ServerUrls,
  { authority, client, foreign }: Certificates,
  unprivilegedOptions: object = {},
): Case[] {
  const { ca } = authority;
  const at = (url: string, tls: NonNullable<Entry["tls"]>): Entry => ({ url, tls });
  const { secure, byUrl = secure, mutualTls, wrongPassword, unprivileged } = servers;
  const cases: (Case | undefined)[] = [
    { column: "TLS verified", what: "an authority that Node trusts", entry: { url: byUrl }, trusting: true },
    { column: "private CA", what: "named", entry: at(secure, { ca }) },
    { column: "private CA", what: "not named", entry: { url: byUrl } },
    mutualTls ? { column: "client certificate", what: "shown", entry: at(mutualTls, { ca, ...client }) } : undefined,
    mutualTls ? { column: "client certificate", what: "missing", entry: at(mutualTls, { ca }) } : undefined,
    mutualTls
      ? { column: "client certificate", what: "of another authority", entry: at(mutualTls, { ca, ...foreign }) }
      : undefined,
    { column: "wrong host", what: "another name", entry: at(secure.replaceAll("127.0.0.1", "localhost"), { ca }) },
    { column: "expired", what: "a minute ago", entry: at(servers.expired, { ca }) },
    { column: "plain port", what: "TLS to a port without", entry: at(servers.plain, { ca }) },
    { column: "plain port", what: "no TLS to a port with", entry: { url: servers.inClear } },
    { column: "password", what: "missing", entry: at(servers.anonymous, { ca }) },
    wrongPassword ? { column: "password", what: "wrong", entry: at(wrongPassword, { ca }) } : undefined,
    unprivileged
      ? { column: "ACL", what: "no right to the locks", entry: { ...at(unprivileged, { ca }), ...unprivilegedOptions } }
      : undefined,
  ];
  return cases.filter((each) => each !== undefined);
}
