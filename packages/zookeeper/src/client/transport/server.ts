export interface Server {
  /** A host name or an IP address. An IPv6 address may be in brackets. */
  readonly host: string;
  readonly port: number;
  /** One of the IP addresses of `host`. If it is missing, Node resolves the host. */
  readonly address?: string;
}
