/**
 * The `maxInFlightFor` of a strategy that needs a statement for each attempt. A few attempts per connection keep the
 * pool busy, and more would only use up their `backendTimeout` while they wait for it.
 */
export function maxUnbatchedInFlight(connections: number): number {
  return Math.max(64, 4 * connections);
}
