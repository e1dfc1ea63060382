import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const program = new URL("uncaught-program.js", import.meta.url).href;

/**
 * Collects uncaught errors and out-of-memory crashes from child processes and their descendants. A child must be
 * started with `env` to report them. A child that is killed reports nothing.
 */
export class UncaughtErrors {
  /** The folder that holds the reports until `take` reads them. */
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  /** Starts collecting reports in a new folder inside `parentFolder`. */
  static watch(parentFolder: string = tmpdir()): UncaughtErrors {
    const folder = mkdtempSync(join(parentFolder, "dlock-uncaught-"));
    // A child may run as another user.
    chmodSync(folder, 0o1777);
    return new UncaughtErrors(folder);
  }

  /** Environment variables that make a Node process, and every process that it starts, report its errors. */
  get env(): { readonly NODE_OPTIONS: string; readonly DLOCK_UNCAUGHT: string } {
    // Strict mode raises a rejection as an uncaught error before the child's own handler can swallow it.
    const options = ["--unhandled-rejections=strict", "--report-on-fatalerror"];
    // Between the quotes of NODE_OPTIONS, the backslashes of a Windows path have to be escaped.
    options.push(JSON.stringify(`--report-directory=${this.folder}`));
    const nodeOptions = [process.env["NODE_OPTIONS"] ?? "", `--import=${program}`, ...options];
    return { NODE_OPTIONS: nodeOptions.join(" ").trim(), DLOCK_UNCAUGHT: this.folder };
  }

  /** Returns the errors that were reported since the last call, each with its stack. */
  take(): readonly string[] {
    // Include the folders of nested collectors, where reports may have arrived after their last check.
    const names = readdirSync(this.folder, { recursive: true, encoding: "utf8" }).filter((name) =>
      /\.(?:txt|json)$/.test(name),
    );
    return names.map((name) => {
      const file = join(this.folder, name);
      const report = readFileSync(file, "utf8");
      rmSync(file);
      return name.endsWith(".json") ? fatalError(report) : report;
    });
  }

  /** Throws if an error was reported since the last call. */
  check(): void {
    const errors = this.take();
    if (errors.length > 0) throw Object.assign(new Error(describeUncaught(errors)), { name: "Uncaught" });
  }

  close(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Summarizes the diagnostic report that Node writes on a fatal error. */
function fatalError(report: string): string {
  const { header, javascriptStack } = JSON.parse(report) as NodeReport;
  const program = header.commandLine.slice(1).join(" ");
  return `${header.event} in process ${header.processId} (${program}): ${javascriptStack?.stack?.join("\n") ?? ""}\n`;
}

interface NodeReport {
  readonly header: { readonly event: string; readonly processId: number; readonly commandLine: readonly string[] };
  readonly javascriptStack?: { readonly stack?: readonly string[] };
}

/** Returns the message for errors that a child process did not catch. */
export function describeUncaught(errors: readonly string[]): string {
  return `a child process did not catch an error:\n${errors.join("\n")}`;
}
