import { randomUUID } from "node:crypto";
import { GenericContainer, getContainerRuntimeClient, ImageName } from "testcontainers";
import type { ContainerRuntimeClient } from "testcontainers";
import { settledWithin } from "../processes/until.js";
import { removeOnExit } from "../processes/watchdog.js";
import { type Engine, type ServerInstance, type Program, startScript } from "./engine.js";
import type { Software } from "./software.js";

type Container = ReturnType<ContainerRuntimeClient["container"]["getById"]>;

let docker: Promise<ContainerRuntimeClient | undefined> | undefined;

/** Resolves with a Docker client, or with `undefined` if Docker is unreachable. */
export function findDocker(): Promise<ContainerRuntimeClient | undefined> {
  // The cause is ignored: `findDockerEngine` reports every failure as a missing Docker engine.
  docker ??= settledWithin(10_000, getContainerRuntimeClient(), "finding Docker").catch(() => undefined);
  return docker;
}

/** Returns an engine that runs Docker images, or a string that explains why Docker or the image is unavailable. */
export async function findDockerEngine({ image }: Software): Promise<Engine | string> {
  const runtime = await findDocker();
  if (runtime === undefined) return "no Docker engine answers";
  try {
    const pull = runtime.image.pull(ImageName.fromString(image), { force: false, platform: undefined });
    await settledWithin(300_000, pull, `pulling ${image}`);
  } catch (error) {
    return `Docker has no image ${image} and cannot pull it (${(error as Error).message})`;
  }
  return {
    title: `Docker image ${image}`,
    prepare: (program) => Promise.resolve(new DockerInstance(runtime, program)),
  };
}

class DockerInstance implements ServerInstance {
  readonly #runtime: ContainerRuntimeClient;
  readonly #program: Program;
  #container: Container | undefined;
  #cancelCleanup: (() => void) | undefined;

  constructor(runtime: ContainerRuntimeClient, program: Program) {
    this.#runtime = runtime;
    this.#program = program;
  }

  async run(): Promise<void> {
    if (this.#container) await this.#container.start();
    else await this.#create();
  }

  async isRunning(): Promise<boolean> {
    return (await this.#container?.inspect())?.State.Running ?? false;
  }

  async kill(): Promise<void> {
    if (!(await this.isRunning())) return;
    const exited = this.#container?.wait();
    await this.#container?.kill();
    await exited;
  }

  async pause(): Promise<void> {
    await this.#container?.pause();
  }

  async resume(): Promise<void> {
    await this.#container?.unpause();
  }

  /** The data lives in the container, so a new container starts empty. */
  async wipe(): Promise<void> {
    await this.#container?.remove({ v: true, force: true }).catch((error: { readonly statusCode?: number }) => {
      if (error.statusCode !== 404) throw error;
    });
    this.#container = undefined;
    this.#cancelCleanup?.();
  }

  remove(): Promise<void> {
    return this.wipe();
  }

  async log(): Promise<string> {
    const log = await this.#container?.logs({ stdout: true, stderr: true });
    return log === undefined ? "" : stripFrameHeaders(log);
  }

  async #create(): Promise<void> {
    const { software, args, files = {}, env, setup } = this.#program;
    const name = `dlock-${software.backend}-${randomUUID()}`;
    // Each image's entry point adds different defaults. This script replaces it, so that the container runs the same
    // command line as the local engine.
    const script = [
      "mkdir -p /tmp/data && cd /tmp/data",
      'for file in $FILES; do printf %s "${file#*=}" | base64 -d > "${file%%=*}"; chmod 600 "${file%%=*}"; done',
      'for name in $COMMANDS; do SERVER="$(command -v "$name")" && break; done',
      setup === undefined ? 'exec "$SERVER" "$@"' : `export SERVER\n${startScript(setup)}`,
    ].join("\n");
    this.#cancelCleanup = removeOnExit({ kind: "container", name });
    const container = new GenericContainer(software.image);
    if (software.imageUser !== undefined) container.withUser(software.imageUser);
    container
      .withName(name)
      // Cluster nodes and sentinels announce their addresses to clients. With host networking, those addresses are
      // valid both inside and outside the container.
      .withNetworkMode("host")
      .withEnvironment({ ...env, FILES: encodeFiles(files), COMMANDS: software.commands.join(" ") })
      .withEntrypoint(["sh", "-c", script, "sh"])
      .withCommand([...args]);
    // Keep the handle before starting, because a container that fails to start must be removed too.
    this.#container = this.#runtime.container.getById(name);
    await container.start();
  }
}

/** Encodes each file as one word, `name=base64`, separated by spaces. */
function encodeFiles(files: Readonly<Record<string, string>>): string {
  const entries = Object.entries(files).map(([name, content]) => `${name}=${Buffer.from(content).toString("base64")}`);
  return entries.join(" ");
}

/** Strips the frame headers from a Docker log. Each frame starts with eight bytes that give its stream and length. */
function stripFrameHeaders(log: Buffer): string {
  const frames: Buffer[] = [];
  for (let offset = 8; offset <= log.length;) {
    const end = offset + log.readUInt32BE(offset - 4);
    frames.push(log.subarray(offset, end));
    offset = end + 8;
  }
  return Buffer.concat(frames).toString();
}
