// The types by which the calls accept a library's own objects. Each lists members that only its library has, so
// that an object of another library, such as the `query` of Sequelize, does not compile.
import type { KyselyLike } from "./kysely.js";
import type { PgQueryable } from "./pg.js";

/** A Kysely instance or transaction. */
interface KyselyObject extends KyselyLike {
  readonly selectFrom: unknown;
}

/** A Drizzle database or transaction. On SQLite, they have no `execute`. */
interface DrizzleObject {
  readonly $with: unknown;
  readonly select: unknown;
  readonly execute: unknown;
}

/** A client or transaction of Prisma 7 or earlier. */
interface PrismaObject {
  readonly $queryRawUnsafe: unknown;
  readonly $executeRawUnsafe: unknown;
}

/** A client or transaction of Prisma 8. */
export interface Prisma8Object {
  /** dlock uses this member to recognize Prisma 8. */
  readonly toSql: unknown;
  /** dlock builds its statements with this member. */
  readonly raw: object;
}

/** An entity manager of TypeORM. */
interface TypeormManager {
  readonly createQueryBuilder: unknown;
  readonly getRepository: unknown;
  readonly query: unknown;
}

interface PgClient extends PgQueryable {
  readonly escapeLiteral: unknown;
}

interface PgClientPool extends PgQueryable {
  readonly totalCount: number;
}

/** A connection or pool of mysql2, with promises or with callbacks. */
interface Mysql2Object {
  readonly format: unknown;
  readonly execute: unknown;
}

interface Mysql2Connection extends Mysql2Object {
  /** Only a pool has this method. */
  readonly getConnection?: never;
}

/** An instance and a transaction often have the same type, so only the call can tell them apart. */
type OrmObject = KyselyObject | DrizzleObject | PrismaObject | TypeormManager | { readonly manager: TypeormManager };

/** A transaction of Kysely, Drizzle, Prisma or TypeORM, or a connection of pg or mysql2. */
export type LibraryTransaction = OrmObject | Prisma8Object | PgClient | Mysql2Connection;

/** An instance or a transaction of Kysely, Drizzle, Prisma 7 or TypeORM, or a pool or a connection of pg or mysql2. */
export type LibraryDatabase = OrmObject | PgClient | PgClientPool | Mysql2Object;
