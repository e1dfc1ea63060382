import type { Direction, Link } from "./link.js";

/** Applies each fault to several links at the same time. */
export class LinkGroup implements Omit<Link, "port"> {
  readonly #links: readonly Omit<Link, "port">[];

  constructor(links: readonly Omit<Link, "port">[]) {
    this.#links = links;
  }

  get touched(): number {
    return this.#links.reduce((sum, link) => sum + link.touched, 0);
  }

  freeze(direction?: Direction): void {
    for (const link of this.#links) link.freeze(direction);
  }

  cut(): void {
    for (const link of this.#links) link.cut();
  }

  delay(ms: number, direction?: Direction): void {
    for (const link of this.#links) link.delay(ms, direction);
  }

  dropReplies(): void {
    for (const link of this.#links) link.dropReplies();
  }

  forgetConnections(): void {
    for (const link of this.#links) link.forgetConnections();
  }

  truncate(): void {
    for (const link of this.#links) link.truncate();
  }

  intercept(onRequest: (data: Uint8Array) => Promise<unknown> | undefined): void {
    for (const link of this.#links) link.intercept(onRequest);
  }

  heal(): void {
    for (const link of this.#links) link.heal();
  }
}
