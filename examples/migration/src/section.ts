/** One critical section. `from` and `to` are nanoseconds on the monotonic clock that all processes of a host share. */
export interface Section {
  readonly key: string;
  readonly token: bigint;
  readonly from: bigint;
  readonly to: bigint;
  /** The id of the process that ran the section. */
  readonly process: number;
  /** The wall clock minus the monotonic clock at `from`. Redis and SQLite leases expire by the wall clock. */
  readonly clockOffsetMs: number;
}

/** Two sections on the same key that violate mutual exclusion or the order of fencing tokens. */
export interface Pair {
  readonly before: Section;
  readonly after: Section;
  /** How long the sections overlapped. It is negative if they did not. */
  readonly overlapMs: number;
}

/** The result of `checkHistory`. */
export interface Findings {
  readonly sections: number;
  /** Pairs that ran at the same time. */
  readonly overlaps: readonly Pair[];
  /** Pairs in which the later section does not have a higher token. */
  readonly regressions: readonly Pair[];
  /** How far the wall clock was adjusted during the run. A large jump can explain an overlap. */
  readonly clockStepMs: number;
}

/** Checks the sections of each key, in the order in which they started. */
export function checkHistory(sections: readonly Section[]): Findings {
  const [overlaps, regressions]: [Pair[], Pair[]] = [[], []];
  const last = new Map<string, { readonly lastToEnd: Section; readonly highestToken: Section }>();
  let [minOffsetMs, maxOffsetMs] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const after of sections.toSorted((a, b) => (a.from < b.from ? -1 : 1))) {
    [minOffsetMs, maxOffsetMs] = [
      Math.min(minOffsetMs, after.clockOffsetMs),
      Math.max(maxOffsetMs, after.clockOffsetMs),
    ];
    const { lastToEnd, highestToken } = last.get(after.key) ?? { lastToEnd: undefined, highestToken: undefined };
    if (lastToEnd && after.from < lastToEnd.to) overlaps.push(pair(lastToEnd, after));
    if (highestToken && after.token <= highestToken.token) regressions.push(pair(highestToken, after));
    last.set(after.key, {
      lastToEnd: lastToEnd && lastToEnd.to > after.to ? lastToEnd : after,
      highestToken: highestToken && highestToken.token > after.token ? highestToken : after,
    });
  }
  return { sections: sections.length, overlaps, regressions, clockStepMs: Math.max(0, maxOffsetMs - minOffsetMs) };
}

function pair(before: Section, after: Section): Pair {
  const end = before.to < after.to ? before.to : after.to;
  return { before, after, overlapMs: Number(end - after.from) / 1e6 };
}
