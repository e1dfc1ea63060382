import { type BackendSource, createLocks, LockConfigError, type LocksOptions } from "@dlock/core";
import { checkDuration } from "@dlock/core/adapter";
import type { DynamicModule, FactoryProvider } from "@nestjs/common";
import { ModulesContainer } from "@nestjs/core";
import { DlockHealthIndicator } from "./health-indicator.js";
import { Locks } from "./locks.js";
import { MethodRunner } from "./method-runner.js";

/** The options of `createLocks`, and two more. */
export interface DlockOptions extends LocksOptions {
  /** The first argument of `createLocks`, usually a URL. Default: `DLOCK_URL`, or the configuration file. */
  readonly backend?: BackendSource | undefined;
  /** ms that a shutdown waits for running jobs and sections, before their locks end; default 20 000. */
  readonly grace?: number | undefined;
}

/** A factory of the options, with the providers that it needs. */
export interface DlockAsyncOptions {
  readonly imports?: DynamicModule["imports"];
  readonly inject?: FactoryProvider["inject"];
  readonly useFactory: (...injected: never[]) => DlockOptions | Promise<DlockOptions>;
}

const optionsToken = Symbol("DlockOptions");

/** Gives the whole application one `Locks`, and closes them in its shutdown. Import it once, in the root module. */
export class DlockModule {
  static forRoot(options: DlockOptions = {}): DynamicModule {
    return DlockModule.forRootAsync({ useFactory: () => options });
  }

  static forRootAsync({ imports = [], inject = [], useFactory }: DlockAsyncOptions): DynamicModule {
    if (typeof useFactory !== "function") {
      throw new LockConfigError("useFactory", useFactory, "a function that returns the options");
    }
    const providers: FactoryProvider[] = [
      {
        provide: optionsToken,
        inject,
        useFactory: async (...injected: never[]) => checkOptions(await useFactory(...injected)),
      },
      {
        provide: Locks,
        inject: [optionsToken],
        useFactory: (options: DlockOptions) => {
          const { backend, grace: _, ...rest } = options;
          return createLocks(backend, rest);
        },
      },
      {
        provide: MethodRunner,
        inject: [Locks, ModulesContainer, optionsToken],
        useFactory: (locks: Locks, modules: ModulesContainer, { grace = 20_000 }: DlockOptions) =>
          new MethodRunner(locks, modules, grace),
      },
      {
        provide: DlockHealthIndicator,
        inject: [Locks, ModulesContainer],
        useFactory: (locks: Locks, modules: ModulesContainer) => new DlockHealthIndicator(locks, modules),
      },
    ];
    const exports = [Locks, MethodRunner, DlockHealthIndicator];
    return { module: DlockModule, global: true, imports, providers, exports };
  }
}

/** Throws `LockConfigError`. `createLocks` checks the other options. */
function checkOptions(options: DlockOptions): DlockOptions {
  // The value is not shown: it may be a URL with a password.
  if (typeof options !== "object" || options === null) {
    throw new LockConfigError("options", typeof options, "an object, such as { backend: url }");
  }
  checkDuration("grace", options.grace ?? 0, 0);
  return options;
}
