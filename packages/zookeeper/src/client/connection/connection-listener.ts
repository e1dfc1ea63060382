import type { Instant } from "@dlock/core/adapter";
import type { ZooKeeperError } from "../protocol/zookeeper-error.js";

/** Receives the connection events of a session. Its methods must not throw. */
export interface ConnectionListener {
  /** The session is connected and authenticated. `sentAt` is the time just before the connect request was sent. */
  onConnected(sentAt: Instant): void;
  onDisconnected(): void;
  /** The server replied to the request that was sent at `sentAt`, which proves that the request reached it. */
  onReply(sentAt: Instant): void;
  /**
   * Every server was tried, and none accepted the session. `isFinal` means that all of them failed because of a
   * configuration mismatch, so a retry cannot help.
   */
  onRoundFailed(error: Error | undefined, isFinal: boolean): void;
  /** A watch on the path fired. */
  onWatchEvent(path: string): void;
  /** The client must send a request now to keep the session alive. */
  onHeartbeatDue(): void;
  /** This process can no longer use the session. May be called twice. */
  onEnded(reason: ZooKeeperError): void;
}
