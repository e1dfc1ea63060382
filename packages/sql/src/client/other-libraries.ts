import { LockConfigError } from "@dlock/core";

interface OtherLibrary {
  readonly name: string;
  /** The methods that both its client and its transactions have. */
  readonly methods: readonly string[];
  /** The call that wraps it, if dlock has an executor for it. */
  readonly executor?: string;
}

const libraries: readonly OtherLibrary[] = [
  { name: "Kysely", methods: ["selectFrom", "withoutPlugins"], executor: "kyselyExecutor(db, dialect)" },
  { name: "Drizzle", methods: ["$with", "select"], executor: "drizzleExecutor(db, sql, dialect)" },
  { name: "Prisma", methods: ["$queryRawUnsafe"], executor: "prismaExecutor(client, dialect)" },
  { name: "Prisma", methods: ["toSql", "prepare", "execute"], executor: "prismaExecutor(client, dialect)" },
  {
    name: "TypeORM",
    methods: ["createQueryBuilder", "getRepository", "query"],
    executor: "typeormExecutor(manager, dialect)",
  },
  { name: "postgres.js", methods: ["unsafe", "typed"] },
];

/** Recognizes a library that users pass where dlock expects knex or a pool, so that the error can name it. */
export function identifyLibrary(value: unknown): OtherLibrary | undefined {
  const members = Object(value) as Readonly<Record<string, unknown>>;
  return libraries.find(({ methods }) => methods.every((method) => typeof members[method] === "function"));
}

/**
 * Throws `LockConfigError` if the value comes from such a library. The error names the library's executor, or else
 * `alternative`.
 */
export function refuseUnwrapped(field: string, value: unknown, alternative: string): void {
  const library = identifyLibrary(value);
  if (library === undefined) return;
  const { name, executor } = library;
  const message =
    executor === undefined
      ? `This function does not support ${name}. Use ${alternative}.`
      : `${name} needs an executor. Wrap it in ${executor} from @dlock/sql, with the dialect "postgres" or "mysql".`;
  throw new LockConfigError({ field, value: name, accepted: executor ?? alternative, message });
}
