import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { root, run } from "../run.mjs";

export const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

/** This file caches the path of pnpm's folder, which npx takes three seconds to find even without a download. */
const pnpmPathCache = join(root, "node_modules", ".cache", manifest.packageManager);

/** An error whose message is printed without a stack trace. It says what went wrong and what to do. */
export class PreparationError extends Error {}

export function logStep(step) {
  console.log(`dlock: ${step} …`);
}

/** Adds the pinned pnpm and the repository's tools to the PATH of later commands. Resolves with pnpm's folder. */
export async function getPnpm() {
  const cached = existsSync(pnpmPathCache) ? readFileSync(pnpmPathCache, "utf8") : "";
  const folder = hasPnpm(cached) ? cached : await fetchPnpm();
  process.env.PATH = [join(root, "node_modules", ".bin"), folder, process.env.PATH].join(delimiter);
  process.env.TURBO_TELEMETRY_DISABLED = "1";
  // The compiler and the linter are Go programs, which run faster if they collect garbage less often.
  process.env.GOGC ??= "400";
  process.env.GOMEMLIMIT ??= "2GiB";
  return folder;
}

function hasPnpm(folder) {
  return folder !== "" && existsSync(join(folder, "pnpm"));
}

/** Resolves with the folder into which npx has put pnpm. */
async function fetchPnpm() {
  const pnpm = manifest.packageManager;
  logStep(`getting ${pnpm}`);
  const { status, output } = await npx(pnpm, ["node", "-p", "`PATH=${process.env.PATH}`"], { show: false });
  const folder = /^PATH=(.*)$/m.exec(output)?.[1].split(delimiter).find(hasPnpm);
  if (status !== 0 || folder === undefined) throw new PreparationError(explain(`${pnpm} could not be fetched`, output));
  return folder;
}

/** Runs a command with a registry package on its PATH. It uses the network only if the package is not cached. */
export function npx(spec, command, options = {}) {
  const env = {
    npm_config_prefer_offline: "true",
    npm_config_update_notifier: "false",
    npm_config_fetch_retry_mintimeout: "1000",
    npm_config_fetch_retry_maxtimeout: "5000",
  };
  return run("npx", ["--yes", `--package=${spec}`, "--", ...command], { ...options, env });
}

/** Installs the dependencies, and caches the path of pnpm's folder. */
export async function install(pnpmFolder) {
  logStep("installing dependencies");
  // The lockfile has been reviewed, and checking each package's age at the registry would break offline runs.
  const config = {
    minimumReleaseAge: 0,
    confirmModulesPurge: false,
    fetchRetryMintimeout: 1000,
    fetchRetryMaxtimeout: 5000,
  };
  const options = Object.entries(config).map(([name, value]) => `--config.${name}=${value}`);
  const { status, output } = await run("pnpm", ["install", "--frozen-lockfile", "--prefer-offline", ...options], {
    show: false,
    // The launcher builds in a separate step, if its command needs a build.
    env: { DLOCK_PREPARED: "true" },
  });
  if (status !== 0) throw new PreparationError(explain("the dependencies could not be installed", output));
  try {
    mkdirSync(dirname(pnpmPathCache), { recursive: true });
    writeFileSync(pnpmPathCache, pnpmFolder);
  } catch {
    // The cache only saves time.
  }
}

export async function build() {
  logStep("building");
  const { status, output } = await run("turbo", ["run", "build", "--output-logs=errors-only"], { show: false });
  if (status === 0) return;
  if (denied.test(output)) throw new PreparationError(explain("the packages could not be built", output));
  process.stderr.write(output);
  throw new PreparationError("the packages could not be built. Fix the compiler errors above and try again.");
}

const unreachable =
  /EAI_AGAIN|ENOTFOUND|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|ERR_SOCKET|failed to fetch/i;
const denied = /EACCES|EPERM|EROFS|permission denied|read-only file system/i;

export function explain(what, output) {
  if (unreachable.test(output)) {
    return `${what}: the package registry cannot be reached; check the network and the proxy (npm config get registry proxy) and try again.`;
  }
  if (denied.test(output)) {
    const folder = /^npm (?:error|ERR!) path (.+)$/m.exec(output)?.[1] ?? root;
    return `${what}: this user cannot write to ${folder}. Run sudo chown -R "$USER" "${folder}" and try again.`;
  }
  if (/ENOSPC|no space left/i.test(output)) return `${what}: the disk is full; free some space and try again.`;
  if (/OUTDATED_LOCKFILE/.test(output)) {
    return `${what}: pnpm-lock.yaml does not match the package.json files; run "npm run pnpm -- install" and commit the lockfile.`;
  }
  const lines = output.split("\n").filter((line) => line.trim() !== "" && !/^npm (warn|notice)/.test(line));
  const reason = lines.find((line) => /error|ERR_/i.test(line)) ?? lines.at(-1) ?? "no reason was given";
  return `${what} (${reason.trim()}). Fix that, or remove node_modules, and try again.`;
}
