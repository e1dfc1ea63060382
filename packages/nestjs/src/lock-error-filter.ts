import type { ServerResponse } from "node:http";
import { LockBackendError, LockClosedError, LockDeadlockError, type LockError, LockTimeoutError } from "@dlock/core";
import {
  type ArgumentsHost,
  Catch,
  ConflictException,
  type HttpException,
  ServiceUnavailableException,
} from "@nestjs/common";
import { BaseExceptionFilter } from "@nestjs/core";

/**
 * An exception filter for HTTP. It responds with 409 if a lock was still held after `waitTimeout` or the call was part
 * of a deadlock, and with 503 if the backend failed or the application is shutting down. The response omits the error's
 * message, which names keys and hosts. A `LockLostError` remains a 500, because the method may have done its work.
 *
 * Register it as below, or with `app.useGlobalFilters(new LockErrorFilter())`.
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
    Catch(LockTimeoutError, LockDeadlockError, LockBackendError, LockClosedError)(this);
  }

  /** Nest calls this with the error of a request's handler. */
  override catch(error: LockError, host: ArgumentsHost): void {
    // A global filter also gets the errors of GraphQL resolvers, which have no HTTP response to write to.
    if (host.getType() !== "http") throw error;
    const isBusy = error instanceof LockTimeoutError || error instanceof LockDeadlockError;
    const exception = isBusy ? new ConflictException() : new ServiceUnavailableException();
    // Nest injects its HTTP adapter only into the filters that it creates itself.
    if (this.applicationRef ?? this.httpAdapterHost) super.catch(exception, host);
    else respond(host.switchToHttp().getResponse(), exception);
  }
}

/** What the responses of Express and Fastify have in common. Only Fastify's wraps the response of Node. */
type Reply = { status(code: number): { send(body: unknown): unknown } } & (
  | ServerResponse
  | { readonly raw: ServerResponse }
);

function respond(response: Reply | ServerResponse, exception: HttpException): void {
  const raw = "raw" in response ? response.raw : response;
  const [status, body] = [exception.getStatus(), exception.getResponse()];
  if (raw.writableEnded) return;
  if (raw.headersSent) {
    // Ending the response normally would make its first part look complete.
    raw.destroy();
  } else if ("status" in response) {
    response.status(status).send(body);
  } else {
    // On Fastify, a middleware gets the response of Node.
    raw.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
  }
}
