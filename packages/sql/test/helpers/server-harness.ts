import { type Harness, type LinkedPeer, type Peer, spawnHolder } from "@dlock/conformance";
import type { Guarantees } from "@dlock/core";
import { type SqlOptions, sqlProvider } from "@dlock/sql";
import type { Database, UrlLink } from "@dlock/testbed";
import createKnex from "knex";
import { aliasesOf } from "./aliases.js";

export interface Behind {
  readonly url: string;
  link(): Promise<UrlLink>;
}

export interface Terms {
  readonly name: string;
  readonly database: Database;
  /** The pooler in front of the server, if any. */
  readonly behind?: Behind | undefined;
  readonly guarantees: Guarantees;
  readonly options: SqlOptions;
  /** The size of the pool of an application whose knex is used; default: a URL is used. */
  readonly applicationPool?: number | undefined;
}

/** The conformance harness for a server. */
export function serverHarness(
  terms: Terms,
): Pick<Harness, "name" | "guarantees" | "open" | "openLinked" | "spawn" | "server" | "aliases"> {
  const { name, database, guarantees, options } = terms;
  const behind = terms.behind ?? database;
  const { server } = database;
  return {
    name,
    guarantees,
    aliases: aliasesOf(database, options, behind),
    open: async () => peerOf(behind.url, terms),
    openLinked: async (): Promise<LinkedPeer> => {
      const link = await behind.link();
      const peer = peerOf(link.url, terms);
      return {
        ...peer,
        link,
        close: async () => {
          await peer.close();
          await link.close();
        },
      };
    },
    spawn: () =>
      spawnHolder(new URL("../child/server-peer.mjs", import.meta.url), loginUrl(behind.url), JSON.stringify(options)),
    server: server && {
      restart: async ({ keepData }) => {
        // A crash loses the most recent releases, and those locks then expire after their ttl. Another test covers
        // that.
        if (keepData && database.url.startsWith("postgres")) await database.query("CHECKPOINT");
        await server.restart({ keepData });
      },
      pause: async () => {
        await server.pause();
        return () => server.resume();
      },
    },
  };
}

/** A restart empties MySQL's cache of passwords, and the next login without TLS then needs the server's public key. */
function loginUrl(address: string): string {
  if (!address.startsWith("mysql:")) return address;
  const url = new URL(address);
  url.searchParams.set("allowPublicKeyRetrieval", "true");
  return url.href;
}

function peerOf(address: string, { options, applicationPool }: Terms): Peer {
  const url = loginUrl(address);
  if (applicationPool === undefined) {
    const provider = sqlProvider({ url }, options);
    return { provider, close: () => provider.close() };
  }
  const client = url.startsWith("postgres") ? "pg" : "mysql2";
  const connection = url.replace(/^mariadb:/, "mysql:");
  const knex = createKnex({ client, connection, pool: { min: 0, max: applicationPool } });
  const provider = sqlProvider(knex, options);
  return {
    provider,
    close: async () => {
      await provider.close();
      await knex.destroy();
    },
  };
}
