import type { ModulesContainer } from "@nestjs/core";

/** A provider's class or factory function. A factory may have no prototype. */
interface ProviderClass {
  readonly name: string;
  readonly prototype?: Readonly<Record<string, unknown>> | undefined;
}

/**
 * Returns the instances of the providers whose class matches. This finds classes of optional packages, which cannot be
 * imported because they may not be installed.
 */
export function findProviders(modules: ModulesContainer, matches: (type: ProviderClass) => boolean): unknown[] {
  return [...modules.values()]
    .flatMap(({ providers }) => [...providers.values()])
    .filter(({ metatype }) => typeof metatype === "function" && matches(metatype))
    .map(({ instance }) => instance);
}
