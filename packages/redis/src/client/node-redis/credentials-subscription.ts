interface Subscription {
  dispose(): void;
}

/**
 * The parts of node-redis's `StreamingCredentialsProvider` that we use. It supplies new credentials when the old ones
 * expire.
 */
interface StreamingCredentials {
  readonly type: string;
  subscribe?(listener: object): Promise<readonly [credentials: unknown, subscription: Subscription]>;
  onReAuthenticationError?(error: unknown): void;
}

/** A credentials provider for one client. `end` disposes of that client's subscriptions. */
export interface DisposableCredentials extends StreamingCredentials {
  end?(): void;
}

/**
 * Wraps a credentials provider so that we can dispose of one client's subscriptions. Before version 6.3, node-redis
 * leaks the subscription when the server closes the connection, which keeps the process alive.
 */
export function disposableCredentials(provider: StreamingCredentials | undefined): DisposableCredentials | undefined {
  if (provider?.subscribe === undefined) return provider;
  const subscriptions = new Set<Subscription>();
  return Object.assign(Object.create(provider) as StreamingCredentials, {
    async subscribe(listener: object) {
      const [credentials, subscription] = (await provider.subscribe?.(listener)) ?? [];
      const tracked: Subscription = {
        dispose() {
          if (!subscriptions.has(tracked)) return;
          subscriptions.delete(tracked);
          subscription?.dispose();
        },
      };
      subscriptions.add(tracked);
      return [credentials, tracked] as const;
    },
    // Call the original provider, because the wrapper does not inherit its private fields.
    onReAuthenticationError: (error: unknown) => provider.onReAuthenticationError?.(error),
    end() {
      for (const subscription of subscriptions) subscription.dispose();
    },
  });
}
