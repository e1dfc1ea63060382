// Deprecated aliases for types that earlier releases exported under other names.
export type {
  /** @deprecated Use `HolderCommands`. */
  HolderCommands as Orders,
  /** @deprecated Use `HoldReport`. */
  HoldReport as Work,
  /** @deprecated Use `SectionSpan`. */
  SectionSpan as Span,
} from "../harness/holder-commands.js";
/** @deprecated Use `LawTest`. */
export type { LawTest as Trial } from "../runner/runnable-tests.js";
