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

/** One way to come to a server. */
export interface Case {
  readonly column: Column;
  readonly what: string;
  readonly entry: Entry;
  /** True if Node trusts the servers' authority by itself. Default: false. */
  readonly trusting?: boolean;
}

/** All ways to come to the servers of one backend. */
export interface Backend {
  readonly name: string;
  readonly cases: readonly Case[];
}

/** The servers of one row, or of several that share them. */
export interface Servers {
  readonly backends: readonly Backend[];
  stop(): Promise<void>;
}

/** The certificates of a run. All names but `localhost` are right, so that one is the wrong host. */
export interface Certificates {
  readonly authority: CertificateAuthority;
  readonly valid: Certificate;
  readonly expired: Certificate;
  readonly client: Certificate;
  /** A certificate of another authority. */
  readonly foreign: Certificate;
}

/** URLs of servers by what they demand or lack; all name a user and a password but `anonymous`. */
export interface ServerUrls {
  readonly secure: string;
  /** The same, where a URL asks for TLS in a way that goes with no options; default: `secure`. */
  readonly byUrl?: string;
  /** A server, or a user, for whom a client's certificate is a must. */
  readonly demanding?: string;
  readonly expired: string;
  /** A port that does not speak TLS. */
  readonly plain: string;
  /** A port that speaks TLS, asked without. */
  readonly inClear: string;
  readonly anonymous: string;
  readonly wrongPassword?: string;
  /** A user who may come, and do nothing that matters. */
  readonly powerless?: string;
}

/** The same cases for whoever speaks TLS. `rights`: options beside the URL of whoever lacks rights. */
export function casesOf(
  servers: ServerUrls,
  { authority, client, foreign }: Certificates,
  rights: object = {},
): Case[] {
  const { ca } = authority;
  const at = (url: string, tls: NonNullable<Entry["tls"]>): Entry => ({ url, tls });
  const { secure, byUrl = secure, demanding, wrongPassword, powerless } = servers;
  const cases: (Case | undefined)[] = [
    { column: "TLS verified", what: "an authority that Node trusts", entry: { url: byUrl }, trusting: true },
    { column: "private CA", what: "named", entry: at(secure, { ca }) },
    { column: "private CA", what: "not named", entry: { url: byUrl } },
    demanding ? { column: "client certificate", what: "shown", entry: at(demanding, { ca, ...client }) } : undefined,
    demanding ? { column: "client certificate", what: "missing", entry: at(demanding, { ca }) } : undefined,
    demanding
      ? { column: "client certificate", what: "of another authority", entry: at(demanding, { ca, ...foreign }) }
      : undefined,
    { column: "wrong host", what: "another name", entry: at(secure.replaceAll("127.0.0.1", "localhost"), { ca }) },
    { column: "expired", what: "a minute ago", entry: at(servers.expired, { ca }) },
    { column: "plain port", what: "TLS to a port without", entry: at(servers.plain, { ca }) },
    { column: "plain port", what: "no TLS to a port with", entry: { url: servers.inClear } },
    { column: "password", what: "missing", entry: at(servers.anonymous, { ca }) },
    wrongPassword ? { column: "password", what: "wrong", entry: at(wrongPassword, { ca }) } : undefined,
    powerless
      ? { column: "ACL", what: "no right to the locks", entry: { ...at(powerless, { ca }), ...rights } }
      : undefined,
  ];
  return cases.filter((each) => each !== undefined);
}
