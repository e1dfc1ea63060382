/** One hold of the lock. Times are ms of the monotonic clock that all processes of a machine share. */
export interface Section {
  readonly side: string;
  readonly asked: number;
  readonly from: number;
  /** For a holder that was killed or stopped: the time until which its lease or session certainly lasted. */
  readonly to: number;
  /** The fencing token, if the library has one. */
  readonly token: bigint | undefined;
  /** The number that the shared counter had, if the holder counted. */
  readonly found?: number;
  /** For a holder that was killed or paused: the deadline for the next holder to acquire the lock. */
  readonly takeoverDeadline?: number;
}

/** Returns the overlaps, lost updates, non-increasing tokens and late takeovers in the history of one lock. */
export function violations(history: readonly Section[]): readonly string[] {
  const found: string[] = [];
  let [latest, lastToken, count] = [{ side: "", to: 0 }, 0n, 0];
  const sections = inOrder(history);
  for (const [index, section] of sections.entries()) {
    const { side, from, token, takeoverDeadline } = section;
    if (from < latest.to) found.push(`overlap: ${side} entered ${ms(latest.to - from)} before ${latest.side} left`);
    if (section.to > latest.to) latest = section;
    if (section.found !== undefined && section.found !== count++) {
      found.push(`lost update: ${side} found ${section.found} instead of ${count - 1}`);
    }
    if (token !== undefined && token <= lastToken) found.push(`token: ${side} got ${token} after ${lastToken}`);
    lastToken = token ?? lastToken;
    const next = sections[index + 1]?.from ?? Number.POSITIVE_INFINITY;
    if (takeoverDeadline !== undefined && next > takeoverDeadline) {
      found.push(`a dead ${side} kept the lock ${ms(next - takeoverDeadline)} too long`);
    }
  }
  return found;
}

/** Returns each side's fraction of the sections during the time in which all sides were competing. */
export function shares(history: readonly Section[]): ReadonlyMap<string, number> {
  const sections = inOrder(history);
  const sides = [...new Set(sections.map(({ side }) => side))];
  const end = Math.min(...sides.map((side) => sections.findLastIndex((one) => one.side === side)));
  const contended = sections.slice(0, end + 1);
  return new Map(sides.map((side) => [side, contended.filter((one) => one.side === side).length / contended.length]));
}

/** Returns the largest number of consecutive sections that other sides began while this side waited. */
function passedOver(history: readonly Section[], side: string): number {
  const own = history.filter((one) => one.side === side);
  let [most, row] = [0, 0];
  for (const section of inOrder(history)) {
    const waits = own.some(({ asked, from }) => asked < section.from && section.from < from);
    row = section.side !== side && waits ? row + 1 : 0;
    most = Math.max(most, row);
  }
  return most;
}

/** Returns one line about the sections of each side. */
export function summary(history: readonly Section[]): string {
  const lines = [...shares(history)].map(([side, share]) => {
    const own = history.filter((one) => one.side === side);
    const waits = own.map(({ asked, from }) => from - asked);
    return `  ${side}: ${waits.length} sections, ${Math.round(100 * share)} % while all asked, longest wait ${ms(Math.max(...waits))}, passed over ${passedOver(history, side)} times in a row at most`;
  });
  return lines.toSorted().join("\n");
}

export function ms(time: number): string {
  return `${Math.round(time)} ms`;
}

function inOrder(history: readonly Section[]): readonly Section[] {
  return history.toSorted((a, b) => a.from - b.from);
}
