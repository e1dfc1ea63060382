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
import { optionFields, type SqlOptions } from "./config/options.js";
import type { SqlProvider } from "./lock/strategy/sql-provider.js";
import { openServer, sqliteProvider } from "./lock/sql-provider.js";
import { tlsBeside } from "./config/tls-option.js";
import { parseUrl } from "./config/url.js";

/**
 * Returns the provider for a `sqlite:`, `postgres:`, `mysql:` or `mariadb:` URL. Options may be in its query or beside it in the entry.
 * Throws `LockConfigError`.
 */
export function createProvider(entry: ProviderEntry, context: ProviderContext): SqlProvider {
  const { url: given, tls, password: secret, passwordFile, ...beside } = entry;
  const { url, password } = takePassword(given, { password: secret, passwordFile } as Password);
  const named = parseUrl(url);
  const fields = "filename" in named ? ["strategy", "table", "driver", "schema"] : optionFields;
  checkFields("url", named.query, fields);
  checkFields("entry", beside, "filename" in named ? fields : [...fields, "tls", ...passwordFields]);
  if ("filename" in named && tls !== undefined) {
    throw new LockConfigError("tls", typeof tls, "nothing: a file has no TLS");
  }
  if ("filename" in named && password !== undefined) {
    throw new LockConfigError("password", "…", "nothing: a file has no password");
  }
  // The values are checked where they are used.
  const { driver, ...options } = mergeOptions(named.query, beside) as SqlOptions & { readonly driver?: never };
  const emit: ProviderContext["emit"] = (notice) => context.emit(notice);
  if ("filename" in named) return sqliteProvider("url", { filename: named.filename, driver }, { ...options, emit });
  return openServer(urlSource({ url: named.url, tls: tlsBeside(named.url, tls), password }), {
    ...options,
    emit,
  });
}
