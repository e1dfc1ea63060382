import { PrismaMariaDb } from "@prisma/adapter-mariadb";
import { PrismaPg } from "@prisma/adapter-pg";
import { getPrismaClient } from "@prisma/client/runtime/client";

export interface RawClient {
  $queryRawUnsafe(sql: string, ...values: unknown[]): Promise<unknown>;
  $executeRawUnsafe(sql: string, ...values: unknown[]): Promise<number>;
}

// With Node's types, `WebAssembly` is declared only if the DOM types are loaded too.
const wasmOf = globalThis as unknown as { readonly WebAssembly: { readonly Module: new (code: Uint8Array) => object } };

export interface PrismaClient extends RawClient {
  $connect(): Promise<void>;
  $disconnect(): Promise<void>;
  $transaction<Result>(
    work: (tx: RawClient) => Promise<Result>,
    options?: { readonly timeout?: number; readonly isolationLevel?: string },
  ): Promise<Result>;
}

/** Builds a Prisma client without models, the way Prisma's generator does. */
export function prismaClient(url: string): PrismaClient {
  const provider = url.startsWith("postgres") ? "postgresql" : "mysql";
  const compiler = `@prisma/client/runtime/query_compiler_fast_bg.${provider}`;
  const Client = getPrismaClient({
    previewFeatures: [],
    clientVersion: "7.10.1",
    engineVersion: "",
    activeProvider: provider,
    inlineSchema: `datasource db {\n  provider = "${provider}"\n}\n`,
    runtimeDataModel: { models: {}, enums: {}, types: {} },
    parameterizationSchema: { strings: [], graph: "AAAA" },
    compilerWasm: {
      getRuntime: async () => import(`${compiler}.mjs`),
      getQueryCompilerWasmModule: async () => {
        const { wasm } = (await import(`${compiler}.wasm-base64.mjs`)) as { readonly wasm: string };
        return new wasmOf.WebAssembly.Module(Buffer.from(wasm, "base64"));
      },
      importName: "./query_compiler_fast_bg.js",
    },
  } as never);
  const adapter = provider === "postgresql" ? new PrismaPg({ connectionString: url }) : new PrismaMariaDb(url);
  return new (Client as unknown as new (options: object) => PrismaClient)({ adapter });
}
