import { Command, Option } from "commander";
import { durationWithin } from "../terminal/duration.js";
import type { Exit } from "../terminal/exit-status.js";
import { parseToken, wholeNumber } from "../terminal/numbers.js";
import type { BackendOptions } from "./backend-options.js";
import { doctor } from "./doctor.js";
import { once, onceNow, type OnceOptions } from "./once.js";
import { release, type ReleaseOptions } from "./release.js";
import { run, type RunOptions } from "./run.js";
import { inspect, list } from "./show.js";

const aboutBackend = `
The backend is that of --url or --config, of DLOCK_URL or DLOCK_CONFIG, or of the
nearest dlock.config.json. Other users of a machine can read --url: keep a password
in DLOCK_URL or in the file.`;

const aboutCommand = `
The command gets DLOCK_KEY and DLOCK_FENCING_TOKEN. If the lock is lost, the command
and its children are killed. What it leaves in the background ends with it.

Exit status: that of the command, or
  124  the lock was lost, and the command was ended
  125  dlock failed
  126  the command cannot run
  127  the command was not found`;

/** Returns the parser of the command line. It calls `perform` with the command that was chosen, and throws a `CommanderError` where it would exit. */
export function createParser(
  version: string,
  perform: (options: BackendOptions, action: () => Promise<Exit>) => Promise<void>,
): Command {
  const program = new Command("dlock")
    .description("Runs a command under a distributed lock, shows who holds a lock, and frees it.")
    .version(version)
    .exitOverride()
    .configureOutput({ outputError: (text, write) => write(text.replace(/^error:/, "dlock:")) })
    .option("--url <url>", "the backend, such as redis://localhost or sqlite:./locks.db")
    .addOption(new Option("--config <file>", "a configuration file").conflicts("url"))
    .option("--json", "print JSON, one object in each line")
    .configureHelp({ showGlobalOptions: true })
    .addHelpText("after", `${aboutBackend}\n${examples("run deploy -- ./deploy.sh", "list", "help run")}`);
  const subcommand = (usage: string, description: string, ...shown: readonly string[]): Command =>
    program
      .command(usage)
      .description(description)
      .addHelpText("after", examples(...shown));
  const withCommand = (command: Command, conflict: number): Command =>
    command
      .usage("[options] <key> -- <command...>")
      .option("-c, --command <string>", "run this string with $SHELL -c, in place of -- <command...>")
      .option("--ttl <time>", "how long the lock outlives a dlock that died (default: 30s)", durationWithin(10))
      .option("--owner <label>", "the name that others see (default: host:pid)")
      .option("-E, --conflict-exit-code <status>", "the status if the lock is not free", wholeNumber(0, 255), conflict)
      .hook("preAction", () => {
        if (hasOneCommand(command)) return;
        const start = `dlock ${command.name()} KEY`;
        command.error(`dlock: write the key, then --, then the command: ${start} -- command, or ${start} -c 'string'`);
      })
      .addHelpText("after", aboutCommand);
  const all = <Options>(options: Options): Options & BackendOptions => ({ ...program.opts(), ...options });

  const running = subcommand(
    "run <key> [command...]",
    "run a command while holding a lock",
    "run deploy -- ./deploy.sh production",
    "run backup -n -E 0 -- ./backup.sh",
    "run dump -c 'pg_dump shop | gzip > shop.sql.gz'",
    "run encode --limit 3 -w 10m -- ffmpeg -i in.mov out.mp4",
  )
    .addOption(new Option("-n, --nonblock", "do not wait for the lock").conflicts("wait"))
    .option("-w, --wait <time>", "wait so long at most, such as 5s (default: for ever)", durationWithin(0))
    .option("-s, --shared", "share the lock with other readers")
    .option("--limit <number>", "admit so many holders at a time", wholeNumber(1, 2 ** 31 - 1));
  withCommand(running, 1).action((key: string, argv: string[], options: RunOptions & ShellOption) =>
    perform(program.opts(), () => run(key, commandLine(argv, options), all(options))),
  );

  const ticking = subcommand(
    "once <key> [command...]",
    "run a command on one of the machines that all start it at the same time",
    "once report --every 5m -- ./report.sh",
    "once report --now -- ./report.sh",
  )
    .option("--every <time>", "the time from one start to the next, as in the crontab", durationWithin(20, Infinity))
    .option("--now", "run it although this tick has had its run, unless that run has not finished");
  withCommand(ticking, 0).action((key: string, argv: string[], options: OnceOptions & ShellOption) => {
    const { now, every } = options;
    const command = commandLine(argv, options);
    if (now) return perform(program.opts(), () => onceNow(key, command, all(options)));
    if (every === undefined) {
      return ticking.error("dlock: give the time between two ticks, such as --every 5m, or --now");
    }
    return perform(program.opts(), () => once(key, command, every, all(options)));
  });

  subcommand("list [pattern]", "show the locks that are in use; * stands for any text", "list 'order:*' --json").action(
    (pattern: string | undefined) => perform(program.opts(), () => list(pattern ?? "*", program.opts())),
  );

  subcommand("inspect <key>", "show who holds a lock, and who waits for it", "inspect deploy").action((key: string) =>
    perform(program.opts(), () => inspect(key, program.opts())),
  );

  const releasing = subcommand(
    "release <key>",
    "tell the holder of a lock to stop, and free the lock",
    "release deploy --token 1796081283042596",
    "release deploy --any --grace 0 --yes",
  )
    .option("--token <token>", "end the hold with this fencing token, as inspect shows it", parseToken)
    .addOption(new Option("--any", "end whatever holds the lock has now").conflicts("token"))
    .addOption(
      new Option("--grace <time>", "take the lock away if it is not given up in this time")
        .argParser(durationWithin(0))
        .default(30_000, "30s"),
    )
    .option("-y, --yes", "do not ask");
  releasing.action((key: string, options: ReleaseOptions & { readonly any?: true }) => {
    if (options.token === undefined && !options.any) {
      releasing.error("dlock: say which hold to end: --token with the number that dlock inspect shows, or --any");
    }
    return perform(program.opts(), () => release(key, all(options)));
  });

  subcommand("doctor", "try a lock, and say what is wrong with the backend", "doctor --url redis://localhost").action(
    () => perform(program.opts(), () => doctor(program.opts())),
  );

  return program;
}

interface ShellOption {
  readonly command?: string | undefined;
}

/** Returns true if the key is followed by either `-c`, or `--` and a command. Without `--`, dlock would take the `-n` of `echo -n` for its own. */
function hasOneCommand(parsed: Command): boolean {
  const words = parsed.args.length - 1;
  if (parsed.opts<ShellOption>().command !== undefined) return words === 0;
  const separator = process.argv.indexOf("--");
  return words > 0 && separator >= 0 && process.argv.length - separator - 1 === words;
}

function commandLine(argv: readonly string[], { command }: ShellOption): readonly string[] {
  return command === undefined ? argv : [process.env["SHELL"] || "/bin/sh", "-c", command];
}

function examples(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  dlock ${line}`).join("\n")}`;
}
