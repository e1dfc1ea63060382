import type { Harness } from "@dlock/conformance";

/** A provider with one defect. */
export interface Defect {
  readonly harness: () => Harness;
  /** The conformance test that is meant to detect the defect. */
  readonly breaks: string;
  /** Other tests that this defect always fails, grouped by reason. */
  readonly also?: Readonly<Record<string, readonly string[]>> | undefined;
  /** Tests that this defect fails only sometimes, grouped by reason. */
  readonly sometimes?: Readonly<Record<string, readonly string[]>> | undefined;
}

export function failingTests({ breaks, also = {} }: Defect): readonly string[] {
  return [breaks, ...Object.values(also).flat()];
}

export function undecidedTests({ sometimes = {} }: Defect): readonly string[] {
  return Object.values(sometimes).flat();
}
