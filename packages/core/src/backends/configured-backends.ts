import { checkProvider } from "../combinators/combined-guarantees.js";
import { migrate } from "../combinators/migrate/migrate.js";
import { quorum } from "../combinators/quorum/quorum.js";
import { route } from "../combinators/route.js";
import { membersOf, urlScheme } from "../config/check-config.js";
import { childPath, withPath } from "../config/config-path.js";
import type { BackendConfig, BackendEntry, BackendRef, Config, MigrateEntry, QuorumEntry } from "../config/config.js";
import type { LoadedConfig } from "../config/load-config.js";
import { checkFields } from "../contract/check.js";
import type { LockProvider, ProviderContext, ProviderEntry, ProviderFactory } from "../contract/provider.js";
import { checkRequirements } from "../contract/requirements.js";
import { maskedValue } from "../errors/masked-text.js";
import { masked } from "../errors/masked.js";
import { loadAdapter, loadForeignAdapter } from "./adapters.js";
import { reportOptionsTwice } from "./option-twice.js";
import { reportStrayText } from "./stray-text.js";

/** Opens the providers of one configuration. Opens each named backend once, however often it is named. */
export class ConfiguredBackends {
  /** The provider of each URL. */
  readonly opened: { readonly name: string; readonly provider: LockProvider }[] = [];
  /** A single entry is the only backend, with the name `where`. */
  readonly config: Config;
  readonly #isSingle: boolean;
  readonly #folder: string;
  readonly #context: ProviderContext;
  readonly #isStrict: boolean;
  readonly #named = new Map<string, Promise<LockProvider>>();

  constructor({ content, folder }: LoadedConfig, context: ProviderContext, isStrict: boolean) {
    this.#isSingle = !("backends" in content);
    this.config = this.#isSingle ? { backends: { where: content as BackendConfig } } : (content as Config);
    this.#folder = folder;
    this.#context = context;
    this.#isStrict = isStrict;
  }

  /** Opens the backends of the default and of the routes. The package of any other backend need not even be installed. */
  async routed(): Promise<LockProvider> {
    const { backends, routes = {}, default: fallback = Object.keys(backends)[0] as string } = this.config;
    const provider = await this.named(fallback);
    const table: [pattern: string, provider: LockProvider][] = [];
    for (const [pattern, name] of Object.entries(routes)) table.push([pattern, await this.named(name)]);
    return table.length === 0 ? provider : route({ default: provider, routes: Object.fromEntries(table) });
  }

  /** Resolves with the provider of a named backend. */
  named(name: string): Promise<LockProvider> {
    let provider = this.#named.get(name);
    if (provider === undefined) {
      provider = this.#member(
        this.config.backends[name] as BackendRef,
        this.#isSingle ? "" : childPath("backends", name),
      );
      this.#named.set(name, provider);
    }
    return provider;
  }

  /** Opens an entry. `path`: its place in the configuration, for errors; empty if it stands alone. */
  #entry(entry: BackendConfig, path: string): Promise<LockProvider> {
    return withPath(path, async () => {
      const { require = {}, ...rest } = entry;
      const provider = await this.#provider(rest as BackendConfig);
      if (this.#isStrict) checkRequirements(provider.guarantees, require);
      return provider;
    });
  }

  /** Closes all providers, also those after one that fails. Rejects with the first failure. */
  async close(): Promise<void> {
    const closed = await Promise.allSettled(this.opened.map(async ({ provider }) => provider.close?.()));
    for (const result of closed) if (result.status === "rejected") throw result.reason;
  }

  #provider(entry: BackendConfig): Promise<LockProvider> {
    if ("quorum" in entry) return this.#quorum(entry as QuorumEntry);
    if ("migrate" in entry) return this.#migrate(entry as MigrateEntry);
    return this.#backend(entry as BackendEntry);
  }

  async #backend({ adapter, ...entry }: BackendEntry): Promise<LockProvider> {
    const create = await (adapter === undefined ? loadAdapter(entry.url) : loadForeignAdapter(adapter, this.#folder));
    const provider = checkProvider("createProvider", await open(create, entry as ProviderEntry, this.#context));
    this.opened.push({ name: nameOf(entry.url), provider });
    reportOptionsTwice(entry as ProviderEntry, this.#context);
    reportStrayText(entry as ProviderEntry, this.#context);
    return provider;
  }

  async #quorum({ quorum: members, ...options }: QuorumEntry): Promise<LockProvider> {
    checkFields("quorum", options, ["memberTimeout"]);
    const providers: LockProvider[] = [];
    for (const [index, member] of members.entries()) {
      providers.push(await this.#member(member, childPath("quorum", index)));
    }
    return quorum(providers, { ...options, names: members.map(nameOf) });
  }

  async #migrate({ migrate: { from, to }, ...options }: MigrateEntry): Promise<LockProvider> {
    checkFields("migrate", options, ["require"]);
    return migrate({
      names: { from: nameOf(from), to: nameOf(to) },
      from: await this.#member(from, "migrate.from"),
      to: await this.#member(to, "migrate.to"),
    });
  }

  #member(member: BackendRef, path: string): Promise<LockProvider> {
    if (typeof member === "object") return this.#entry(member, path);
    return urlScheme.test(member) ? this.#entry({ url: member }, path) : this.named(member);
  }
}

/** Hides credentials in errors: an adapter of a third party may throw its whole configuration. */
async function open(create: ProviderFactory, entry: ProviderEntry, context: ProviderContext): Promise<LockProvider> {
  try {
    return await create(entry, context);
  } catch (error) {
    throw masked(error);
  }
}

/**
 * Returns the name of a backend: its name in the configuration, or its URL without user, password and query. Errors
 * show it, and a migration sorts by it, so it has to be the same in every process.
 */
function nameOf(member: BackendRef): string {
  if (typeof member !== "string") {
    return "url" in member ? nameOf(member.url as string) : JSON.stringify(membersOf(member).map(nameOf));
  }
  const name = member
    .trim()
    .replace(/\/\/.*@/s, "//")
    .replace(/[?#].*/s, "");
  // The rest of `memory:name` is a name, and has to stay different from others.
  return /\/\/|@/.test(name) ? maskedValue(name, "url") : name;
}
