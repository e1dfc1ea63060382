import type { FactoryProvider, InjectionToken } from "@nestjs/common";
import { ModuleRef, type ModulesContainer } from "@nestjs/core";
import { Locks } from "./locks.js";

type Module = NonNullable<ReturnType<ModulesContainer["get"]>>;

const lastHook = "onApplicationShutdown";
const allHooks = ["onModuleDestroy", "beforeApplicationShutdown", lastHook];

/**
 * Makes each shutdown hook that may close the application's client wait for `closeLocks`. Nest does not order hooks by
 * what a module injects, and has no hook between the last HTTP request and the one in which Mongoose and TypeORM
 * disconnect, so no hook of `DlockModule` itself could run at the right time.
 */
export function closeBeforeClients(
  modules: ModulesContainer,
  inject: NonNullable<FactoryProvider["inject"]>,
  closeLocks: () => Promise<void>,
): void {
  const tokens = inject.map((entry): InjectionToken => (typeof entry === "object" ? entry.token : entry));
  const all = [...modules.values()];
  // Every module provides `ModuleRef`, so that token says nothing about the client.
  const hosts = all.filter(({ providers }) => tokens.some((token) => token !== ModuleRef && providers.has(token)));
  // An injected model or service may have its client from a further module. Without `inject`, any module may own it.
  const candidates = new Set(hosts.length > 0 ? hosts : all);
  for (const module of candidates) {
    for (const imported of module.imports) candidates.add(imported);
    if (module.providers.has(Locks)) continue;
    // In-flight requests still need locks during the earlier hooks, so only a likely owner may close them that soon.
    const hooks = hosts.includes(module) ? allHooks : [lastHook];
    for (const instance of instancesOf(module)) {
      for (const hook of hooks) runBefore(instance, hook, closeLocks);
    }
  }
}

function instancesOf({ providers }: Module): readonly object[] {
  const instances = [...providers.values()].map(({ instance }): unknown => instance);
  return instances.filter((instance) => Object(instance) === instance) as object[];
}

/** Such a provider may acquire or release locks in its own hook. */
function injectsLocks({ constructor }: object): boolean {
  if (typeof constructor !== "function") return false;
  const read = <Entry>(name: string) => (Reflect.getMetadata(name, constructor) ?? []) as readonly Entry[];
  return (
    read("design:paramtypes").includes(Locks) ||
    read<{ param: unknown }>("self:paramtypes").some(({ param }) => param === Locks) ||
    read<{ type: unknown }>("self:properties_metadata").some(({ type }) => type === Locks)
  );
}

function runBefore(instance: object, hook: string, first: () => Promise<void>): void {
  const original: unknown = Reflect.get(instance, hook);
  if (typeof original !== "function" || injectsLocks(instance)) return;
  // A proxy keeps the properties of the original, such as those of a spy.
  const ordered = new Proxy(original, {
    apply: (target, self, args): Promise<unknown> => first().then(() => Reflect.apply(target, self, args) as unknown),
  });
  Reflect.set(instance, hook, ordered);
}
