import type { LockProvider } from "@dlock/core";

/** A driver to test against corrupted replies. */
export interface FuzzSubject {
  readonly name: string;
  /** The server whose replies are corrupted. */
  readonly server: { readonly host: string; readonly port: number };
  /** Opens a provider that connects through the proxy at `port`. */
  readonly open: (port: number) => LockProvider | Promise<LockProvider>;
  /** Opens a provider that connects directly to the server. */
  readonly openSound: () => LockProvider | Promise<LockProvider>;
  /** Each round corrupts one of the provider's first `connections` connections. Defaults to 3. */
  readonly connections?: number;
  /** The ttl of the locks in milliseconds. Defaults to 800. */
  readonly ttl?: number;
}
