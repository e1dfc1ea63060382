import { monotonicNow } from "@dlock/core/adapter";
import { Session, type SessionOptions } from "../../src/client/session.js";

export const name = (): string => `/session-${crypto.randomUUID().slice(0, 8)}`;

export const bytes = (text: string): Uint8Array => Buffer.from(text);

/** Returns a function that opens sessions on loopback ports and closes them when the test ends. */
export function opener(onClose: (close: () => Promise<void>) => void) {
  return async (
    port: number | readonly number[],
    options: Partial<SessionOptions> = {},
    openTimeout = 5_000,
  ): Promise<Session> => {
    const servers = [port].flat().map((each) => ({ host: "127.0.0.1", port: each }));
    const session = await Session.open({ servers, timeoutMs: 1_000, ...options }, monotonicNow() + openTimeout);
    onClose(() => session.close());
    return session;
  };
}
