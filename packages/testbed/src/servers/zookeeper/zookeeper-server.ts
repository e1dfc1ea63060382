import { once } from "node:events";
import { connect } from "node:net";
import { engineFor } from "../../engine/choose-engine.js";
import type { ServerOptions } from "../../engine/engine.js";
import { Server } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { loopback } from "../../network/free-port.js";
import { say } from "./four-letter-commands.js";

/** Settings as in zoo.cfg. A name that begins with `-D` is a system property of the JVM: some settings exist only there. */
export type ZooKeeperConfig = Readonly<Record<string, string>>;

const defaults: ZooKeeperConfig = {
  clientPortAddress: loopback,
  // The server checks for expired sessions at each tick. A short tick makes short sessions possible.
  tickTime: "100",
  maxSessionTimeout: "60000",
  initLimit: "100",
  syncLimit: "20",
  // Empty containers are removed within a second instead of a minute.
  "-Dznode.container.checkIntervalMs": "500",
  // The thread that waits for the sockets also reads and writes them: to hand that to further threads costs more than the work. Benchmarks
  // and fault runs keep the threads that a server has in production.
  ...(process.env["VITEST"] === undefined ? {} : { "-Dzookeeper.nio.numWorkerThreads": "0" }),
  maxClientCnxns: "0",
  "admin.enableServer": "false",
  "4lw.commands.whitelist": "*",
  // Acknowledged writes survive SIGKILL: they are in the file, though perhaps not on the disk.
  forceSync: "no",
  preAllocSize: "1024",
  // The password of the super user is `dlock`; `ZooKeeperInspector` uses it.
  "DigestAuthenticationProvider.superDigest": "super:MqhGFigJhYpcEKMht/JoxZrTQHk=",
};

// With these flags the server answers after half a second instead of a whole one, and a killed server leaves no file in the system's temporary
// folder.
const jvm = [
  "-Xmx64m",
  "-XX:+UseSerialGC",
  "-XX:TieredStopAtLevel=1",
  // The classes are the same at each start, and need no check.
  "-XX:+UnlockDiagnosticVMOptions",
  "-XX:-BytecodeVerificationRemote",
  "-XX:-UsePerfData",
];
// Debian's server has no logger on its class path, and no Netty, which TLS needs. On other systems these files do not exist, which does no harm.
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

/** Starts a server; `id` is its number in an ensemble. Resolves when it answers. A server of an ensemble answers before it serves clients. */
export async function startZooKeeperServer(
  port: number,
  config: ZooKeeperConfig,
  id?: number,
  { clock, files }: ServerOptions = {},
): Promise<Server> {
  const zookeeper = software("zookeeper");
  // The working directory. The server cannot read a single dot.
  const given = Object.entries({ ...defaults, ...config, dataDir: "./.", clientPort: String(port) });
  const isProperty = ([name]: readonly [string, string]): boolean => name.startsWith("-D");
  const line = ([name, value]: readonly [string, string]): string => `${name}=${value}`;
  const cfg = given.filter((entry) => !isProperty(entry)).map(line);
  const flags = [...jvm, classes, ...given.filter(isProperty).map(line)];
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
  // The server opens the port for TLS later than the plain one.
  const secure = config["secureClientPort"];
  const ready = async (): Promise<boolean> =>
    (await answers(port, id === undefined)) && (secure === undefined || (await listens(Number(secure))));
  return Server.start(await engineFor(zookeeper), program, ready);
}

async function listens(port: number): Promise<boolean> {
  const socket = connect({ port, host: loopback });
  try {
    await once(socket, "connect");
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

async function answers(port: number, alone: boolean): Promise<boolean> {
  try {
    return alone ? (await say("srvr", port)).includes("Mode: standalone") : (await say("ruok", port)) === "imok";
  } catch {
    // The server does not listen yet.
    return false;
  }
}
