import type { FactoryProvider, InjectionToken } from "@nestjs/common";
import { ModuleRef, type ModulesContainer } from "@nestjs/core";
import { Locks } from "./locks.js";

type Module = NonNullable<ReturnType<ModulesContainer["get"]>>;
type Provider = NonNullable<ReturnType<Module["providers"]["get"]>>;

const lastHook = "onApplicationShutdown";
const allHooks = ["onModuleDestroy", "beforeApplicationShutdown", lastHook];

/**
 * Makes each shutdown hook that may close the application's client wait for `closeLocks`. Nest does not order hooks by
 * what a module injects, and has no hook between the last HTTP request and the one in which Mongoose and TypeORM
 * disconnect, so no hook of `DlockModule` itself could run at the right time.
 */
export function closeBeforeClients(
  backend: object,
  modules: ModulesContainer,
  inject: NonNullable<FactoryProvider["inject"]>,
  closeLocks: () => Promise<void>,
): void {
  // The Redis and SQL providers copy a client's settings, and outlive it on connections of their own.
  const sharesClient = Symbol.for("dlock.sharesClient") in backend;
  // Every module provides `ModuleRef`, so that token says nothing about the client.
  const tokens = inject
    .map((entry): InjectionToken => (typeof entry === "object" ? entry.token : entry))
    .filter((token) => token !== ModuleRef);
  const all = [...modules.values()];
  const hosts = all.filter(({ providers }) => tokens.some((token) => providers.has(token)));
  // An injected model or service may have its client from a further module. Without `inject`, any module may own it.
  const candidates = new Set(hosts.length > 0 ? hosts : all);
  for (const module of candidates) {
    for (const imported of module.imports) candidates.add(imported);
    if (module.providers.has(Locks)) continue;
    const clients = withDependencies(tokens.map((token) => module.providers.get(token))).filter(
      ({ host }) => host === module,
    );
    for (const provider of module.providers.values()) {
      if (Object(provider.instance) !== provider.instance) continue;
      const used = withDependencies([provider]);
      // Such a provider may acquire or release locks in its own hook.
      if (used.some(({ token }) => token === Locks)) continue;
      const reachesClient =
        provider.token === module.metatype || used.some((each) => each.token === ModuleRef || clients.includes(each));
      // In-flight requests still need locks during the earlier hooks, so only a likely owner may close them that soon.
      const hooks = sharesClient && hosts.includes(module) && reachesClient ? allHooks : [lastHook];
      for (const hook of hooks) runBefore(provider.instance as object, hook, closeLocks);
    }
  }
}

/** Makes the `onApplicationShutdown` hook of each provider that does not use the locks wait for `first`. */
export function runBeforeLastHooks(modules: ModulesContainer, first: () => Promise<void>): void {
  closeBeforeClients({}, modules, [], first);
}

/** Returns the providers and all that they inject, directly or not. */
function withDependencies(providers: readonly (Provider | undefined)[]): readonly Provider[] {
  const found = new Set(providers);
  for (const provider of found) {
    for (const parameter of provider?.getCtorMetadata() ?? []) found.add(parameter);
    for (const { wrapper } of provider?.getPropertiesMetadata() ?? []) found.add(wrapper);
  }
  return [...found].filter((provider) => provider !== undefined);
}

function runBefore(instance: object, hook: string, first: () => Promise<void>): void {
  const original: unknown = Reflect.get(instance, hook);
  if (typeof original !== "function") return;
  // A proxy keeps the properties of the original, such as those of a spy.
  const ordered = new Proxy(original, {
    apply: (target, self, args): Promise<unknown> => first().then(() => Reflect.apply(target, self, args) as unknown),
  });
  Reflect.set(instance, hook, ordered);
}
