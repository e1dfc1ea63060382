import { once } from "node:events";
import { connect } from "node:tls";
import { engineFor } from "../../engine/choose-engine.js";
import type { ServerOptions } from "../../engine/engine.js";
import { Server } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { loopback } from "../../network/free-port.js";
import { sendCommand } from "./four-letter-commands.js";

/** Settings as in zoo.cfg. A name that starts with `-D` sets a JVM system property, which some settings require. */
export type ZooKeeperConfig = Readonly<Record<string, string>>;

const defaults: ZooKeeperConfig = {
  clientPortAddress: loopback,
  // The server checks for expired sessions on each tick, so short session timeouts need a short tick.
  tickTime: "100",
  maxSessionTimeout: "60000",
  initLimit: "100",
  syncLimit: "20",
  // Remove empty container nodes within a second instead of a minute.
  "-Dznode.container.checkIntervalMs": "500",
  // In tests, the selector thread does the socket I/O itself, because dispatching to worker threads costs more than the
  // work. Benchmarks and fault runs keep the production default.
  ...(process.env["VITEST"] === undefined ? {} : { "-Dzookeeper.nio.numWorkerThreads": "0" }),
  maxClientCnxns: "0",
  "admin.enableServer": "false",
  "4lw.commands.whitelist": "*",
  // Acknowledged writes survive SIGKILL, because they have reached the OS even if they are not on disk yet.
  forceSync: "no",
  preAllocSize: "1024",
  // `ZooKeeperInspector` logs in as this superuser, whose password is `dlock`.
  "DigestAuthenticationProvider.superDigest": "super:MqhGFigJhYpcEKMht/JoxZrTQHk=",
};

// These flags halve the startup time to half a second, and keep a killed server from leaving a file in the system's
// temporary folder.
const jvm = [
  "-Xms64m",
  // The benchmarks create so many nodes that a heap which cannot grow would be collected all the time.
  "-Xmx1g",
  "-XX:+UseSerialGC",
  "-XX:TieredStopAtLevel=1",
  // The classes are the same on every start, so skip bytecode verification.
  "-XX:+UnlockDiagnosticVMOptions",
  "-XX:-BytecodeVerificationRemote",
  "-XX:-UsePerfData",
];
// Debian's class path lacks a logger and Netty, which TLS needs. On other systems, the JVM ignores these missing files.
const jars = [
  "slf4j-api",
  "slf4j-simple",
  "netty-buffer",
  "netty-codec",
  "netty-common",
  "netty-handler",
  "netty-resolver",
  "netty-transport",
  "netty-transport-native-epoll",
  "netty-transport-native-unix-common",
];
const classes = `-Xbootclasspath/a:${jars.map((jar) => `/usr/share/java/${jar}.jar`).join(":")}`;

/**
 * Starts a server and resolves once it responds. `id` is its number in an ensemble. An ensemble member responds before
 * it can serve clients.
 */
export async function startZooKeeperServer(
  port: number,
  config: ZooKeeperConfig,
  id?: number,
  { clock, files }: ServerOptions = {},
): Promise<Server> {
  const zookeeper = software("zookeeper");
  // `./.` is the working directory. The server does not accept a single dot.
  const settings = Object.entries({ ...defaults, ...config, dataDir: "./.", clientPort: String(port) });
  const isProperty = ([name]: readonly [string, string]): boolean => name.startsWith("-D");
  const line = ([name, value]: readonly [string, string]): string => `${name}=${value}`;
  const cfg = settings.filter((entry) => !isProperty(entry)).map(line);
  const flags = [...jvm, classes, ...settings.filter(isProperty).map(line)];
  const program = {
    software: zookeeper,
    args: ["start-foreground", "./zoo.cfg"],
    env: {
      JVMFLAGS: flags.join(" "),
      JMXDISABLE: "true",
      ZOO_LOG_DIR: ".",
      CFG: cfg.join("\n"),
      MYID: String(id ?? 1),
    },
    setup: 'echo "$CFG" > zoo.cfg\necho "$MYID" > myid',
    clock,
    files,
  };
  // The server opens its TLS port after the plain one.
  const secure = config["secureClientPort"];
  const isReady = async (): Promise<boolean> =>
    (await responds(port, id === undefined)) && (secure === undefined || (await answersHandshake(Number(secure))));
  return Server.start(await engineFor(zookeeper), program, isReady);
}

/** An open port is not ready yet: the JVM loads its TLS code during the first handshake, which can take seconds. */
async function answersHandshake(port: number): Promise<boolean> {
  // Some tests give the server an invalid certificate on purpose.
  const socket = connect({ port, host: loopback, rejectUnauthorized: false });
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(10_000) });
    return true;
  } catch (error) {
    // A server that demands a client certificate answers with an alert.
    return /^ERR_SSL_.*ALERT_/.test((error as NodeJS.ErrnoException).code ?? "");
  } finally {
    socket.destroy();
  }
}

async function responds(port: number, isStandalone: boolean): Promise<boolean> {
  try {
    return isStandalone
      ? (await sendCommand("srvr", port)).includes("Mode: standalone")
      : (await sendCommand("ruok", port)) === "imok";
  } catch {
    // The server is not listening yet.
    return false;
  }
}
