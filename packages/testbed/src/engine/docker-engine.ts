import { randomUUID } from "node:crypto";
import { GenericContainer, getContainerRuntimeClient, ImageName } from "testcontainers";
import type { ContainerRuntimeClient } from "testcontainers";
import { settledWithin } from "../processes/until.js";
import { removeOnExit } from "../processes/watchdog.js";
import type { Engine, ServerInstance, Program } from "./engine.js";
import type { Software } from "./software.js";
import { startScript } from "./start-script.js";

type Container = ReturnType<ContainerRuntimeClient["container"]["getById"]>;

let docker: Promise<ContainerRuntimeClient | undefined> | undefined;

/** Resolves with undefined if no Docker engine answers. */
export function findDocker(): Promise<ContainerRuntimeClient | undefined> {
  // `findDockerEngine` reports the absence, whatever its cause.
  return (docker ??= settledWithin(10_000, getContainerRuntimeClient(), "finding Docker").catch(() => undefined));
}

/** Returns an engine that runs Docker images. Returns a text that says what is missing if no Docker engine answers or the image cannot be had. */
export async function findDockerEngine({ image }: Software): Promise<Engine | string> {
  const runtime = await findDocker();
  if (runtime === undefined) return "no Docker engine answers";
  try {
    const pull = runtime.image.pull(ImageName.fromString(image), { force: false, platform: undefined });
    await settledWithin(300_000, pull, `getting ${image}`);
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
  #forget: (() => void) | undefined;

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
    const gone = this.#container?.wait();
    await this.#container?.kill();
    await gone;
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
    this.#forget?.();
  }

  remove(): Promise<void> {
    return this.wipe();
  }

  async log(): Promise<string> {
    const log = await this.#container?.logs({ stdout: true, stderr: true, tail: 20 });
    return log === undefined ? "" : text(log).trim();
  }

  async #create(): Promise<void> {
    const { software, args, files = {}, env, setup } = this.#program;
    const name = `dlock-${software.backend}-${randomUUID()}`;
    // The entry points of the images differ in what they add. This script runs the same command line as the local engine.
    const script = [
      "mkdir -p /tmp/data && cd /tmp/data",
      'for file in $FILES; do printf %s "${file#*=}" | base64 -d > "${file%%=*}"; chmod 600 "${file%%=*}"; done',
      'for name in $COMMANDS; do SERVER="$(command -v "$name")" && break; done',
      setup === undefined ? 'exec "$SERVER" "$@"' : `export SERVER\n${startScript(setup)}`,
    ].join("\n");
    this.#forget = removeOnExit({ kind: "container", name });
    const container = new GenericContainer(software.image);
    if (software.imageUser !== undefined) container.withUser(software.imageUser);
    container
      .withName(name)
      // The servers of a cluster, and a sentinel, tell clients their addresses. On the host's network an address means the same to everybody.
      .withNetworkMode("host")
      .withEnvironment({ ...env, FILES: inBase64(files), COMMANDS: software.commands.join(" ") })
      .withEntrypoint(["sh", "-c", script, "sh"])
      .withCommand([...args]);
    // Remembered before the start, because a container that fails to start must be removed too.
    this.#container = this.#runtime.container.getById(name);
    await container.start();
  }
}

/** Encodes each file as one word, `name=base64`, separated by spaces. */
function inBase64(files: Readonly<Record<string, string>>): string {
  const words = Object.entries(files).map(([name, text]) => `${name}=${Buffer.from(text).toString("base64")}`);
  return words.join(" ");
}

/** Removes the headers from a Docker log: eight bytes before each piece say which stream it belongs to and how long it is. */
function text(log: Buffer): string {
  const pieces: Buffer[] = [];
  for (let at = 8; at <= log.length;) {
    const end = at + log.readUInt32BE(at - 4);
    pieces.push(log.subarray(at, end));
    at = end + 8;
  }
  return Buffer.concat(pieces).toString();
}
