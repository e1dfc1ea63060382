import { LockConfigError } from "@dlock/core";
import {
  checkFields,
  mergeOptions,
  type Password,
  passwordFields,
  type ProviderContext,
  type ProviderEntry,
  takePassword,
} from "@dlock/core/adapter";
import { urlSource } from "./client/server-source.js";
import { urlOptionNames, type SqlOptions } from "./config/options.js";
import type { SqlProvider } from "./lock/strategy/sql-provider.js";
import { openServer, sqliteProvider } from "./lock/sql-provider.js";
import { checkTlsOption } from "./config/tls-option.js";
import { parseUrl } from "./config/url.js";

/**
 * Creates the provider for a `sqlite:`, `postgres:`, `mysql:` or `mariadb:` URL. `createLocks` calls this for you.
 * Options can be in the URL's query string or in the other fields of the entry. Throws `LockConfigError` if they are
 * invalid.
 */
export function createProvider(entry: ProviderEntry, context: ProviderContext): SqlProvider {
  const { url: rawUrl, tls, password: secret, passwordFile, ...entryOptions } = entry;
  const { url, password } = takePassword(rawUrl, { password: secret, passwordFile } as Password);
  const parsed = parseUrl(url);
  const fields = "filename" in parsed ? ["strategy", "table", "driver", "schema"] : urlOptionNames;
  checkFields("url", parsed.query, fields);
  checkFields("entry", entryOptions, "filename" in parsed ? fields : [...fields, "tls", ...passwordFields]);
  if ("filename" in parsed && tls !== undefined) {
    throw new LockConfigError("tls", typeof tls, "no value, because an SQLite file does not use TLS");
  }
  if ("filename" in parsed && password !== undefined) {
    throw new LockConfigError("password", "…", "no value, because an SQLite file has no password");
  }
  // The option values are validated later, by the code that uses them.
  const { driver, ...options } = mergeOptions(parsed.query, entryOptions) as SqlOptions & { readonly driver?: never };
  const emit: ProviderContext["emit"] = (notice) => context.emit(notice);
  if ("filename" in parsed) return sqliteProvider("url", { filename: parsed.filename, driver }, { ...options, emit });
  return openServer(urlSource({ url: parsed.url, tls: checkTlsOption(parsed.url, tls), password }), {
    ...options,
    emit,
  });
}
