import { styleText } from "node:util";
import {
  type Finding,
  type LockProvider,
  missingFeatures,
  openProviders,
  type OpenProviders,
  type ProviderNotice,
} from "@dlock/core";
import { defaultBackendTimeout, printable, sourceOfCommand } from "@dlock/core/adapter";
import { withAdvice } from "../checks/advice.js";
import { examine } from "../checks/examine.js";
import { failure, findingsOf } from "../checks/notices.js";
import { exitStatus } from "../terminal/exit-status.js";
import { print, toJson } from "../terminal/output.js";
import { type BackendOptions, unusedDefaults } from "./backend-options.js";

const colors = { ok: "green", warn: "yellow", fail: "red" } as const;

/** Checks each configured backend and prints one line per finding. Resolves with the exit status. */
export async function doctor({ url, config, prefix, json }: BackendOptions): Promise<number> {
  const notices: ProviderNotice[] = [];
  let status: number = exitStatus.ok;
  const show = async (backend: string | undefined, findings: readonly Finding[]): Promise<void> => {
    const all = [...findings, ...findingsOf(notices.splice(0), findings)].map(withAdvice);
    if (!json && backend !== undefined) await print(printable(backend));
    for (const { check, level, message } of all) {
      if (level === "fail") status = exitStatus.no;
      // `styleText` alone would color a pipe if `FORCE_COLOR` is set, and scripts read these lines.
      const label = process.stdout.isTTY ? styleText(colors[level], level.padEnd(4)) : level.padEnd(4);
      const text = `${label}  ${check.padEnd(13)} ${printable(message)}`;
      await print(json ? toJson({ backend, check, level, message }) : text);
    }
  };

  const context = { emit: (notice: ProviderNotice) => notices.push(notice) };
  // The trial has its own time limits, but the application misses those that DLOCK_URL drops.
  const limits = url === undefined ? {} : { ...unusedDefaults, backendTimeout: defaultBackendTimeout };
  const source = sourceOfCommand({ url, config, isReadOnly: true }, { ...limits, prefix }, context);
  const opening = openProviders(source, context, { prefix });
  const opened = await opening.catch((error: unknown) => show(undefined, [failure("configuration", error)]));
  if (opened === undefined) return status;
  let reopened: OpenProviders | undefined;
  try {
    // The first opening has already reported whatever this one would.
    reopened = await openProviders(source, { emit: () => {} }, { prefix });
    await show(undefined, []);
    // Backends are checked sequentially, because a notice does not identify the backend that emitted it.
    for (const [index, { name, provider }] of opened.providers.entries()) {
      const findings = await examine(provider, reopened.providers[index]?.provider ?? provider);
      await show(name, [...findings, describeFeatures(provider)]);
    }
    for (const { name, provider, from } of opened.combined) await show(name, [describeFeatures(provider, from)]);
  } finally {
    await Promise.all([opened.close(), reopened?.close()]);
  }
  return status;
}

/** This is only information, because the command cannot know which features the application uses. */
function describeFeatures(provider: LockProvider, migratesFrom?: LockProvider): Finding {
  const missing = missingFeatures(provider);
  let message = missing.length === 0 ? "none is known to be missing" : `it lacks ${missing.join(", ")}`;
  if (migratesFrom !== undefined && missing.length > 0) {
    const lost = missing.filter((feature) => !missingFeatures(migratesFrom).includes(feature));
    message += `; of these, the old backend had ${lost.join(", ") || "none"}`;
  }
  return { check: "features", level: "ok", message };
}
