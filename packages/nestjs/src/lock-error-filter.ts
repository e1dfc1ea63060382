import { LockBackendError, LockClosedError, type LockError, LockTimeoutError } from "@dlock/core";
import { type ArgumentsHost, Catch, ConflictException, ServiceUnavailableException } from "@nestjs/common";
import { BaseExceptionFilter } from "@nestjs/core";

/**
 * An exception filter for HTTP. It responds with 409 if a lock was still held after `waitTimeout`, and with 503 if the
 * backend failed or the application is shutting down. The response omits the error's message, which names keys and
 * hosts. A `LockLostError` remains a 500, because the method may have done its work.
 *
 * @example
 * ```ts
 * import { LockErrorFilter } from "@dlock/nestjs";
 * import { Module } from "@nestjs/common";
 * import { APP_FILTER } from "@nestjs/core";
 *
 * @Module({ providers: [{ provide: APP_FILTER, useClass: LockErrorFilter }] })
 * class AppModule {}
 * ```
 */
export class LockErrorFilter extends BaseExceptionFilter {
  static {
    Catch(LockTimeoutError, LockBackendError, LockClosedError)(this);
  }

  /** Nest calls this with the error of a request's handler. */
  override catch(error: LockError, host: ArgumentsHost): void {
    // A global filter also gets the errors of GraphQL resolvers, which have no HTTP response to write to.
    if (host.getType() !== "http") throw error;
    const isBusy = error instanceof LockTimeoutError;
    super.catch(isBusy ? new ConflictException() : new ServiceUnavailableException(), host);
  }
}
