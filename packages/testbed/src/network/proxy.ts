import { TcpProxy, type TcpProxyOptions } from "@dlock/conformance";
import { freePort, loopback } from "./free-port.js";

export type Proxy = TcpProxy;

/** Starts proxies in this process's port range, so that another test cannot take a port while its link is cut. */
export const Proxy = {
  async start(port: number, host: string = loopback, options?: TcpProxyOptions): Promise<Proxy> {
    return TcpProxy.start({ host, port }, { ...options, listenPort: await freePort() });
  },
};
