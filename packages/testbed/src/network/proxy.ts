import { TcpProxy, type TcpProxyOptions } from "@dlock/conformance";
import { freePort, loopback } from "./free-port.js";

export type Proxy = TcpProxy;

/** Starts proxies on ports of this process's own range, so that no other test takes a port while its link is cut. */
export const Proxy = {
  async start(port: number, host: string = loopback, options?: TcpProxyOptions): Promise<Proxy> {
    return TcpProxy.start({ host, port }, { ...options, listenPort: await freePort() });
  },
};
