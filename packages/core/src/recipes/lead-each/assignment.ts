// Rendezvous hashing with bounded loads. Every process must compute the same result, in every release, so this is a
// format like a storage layout: see "The fleet of leadEach" in LAYOUT.md.

/** A member may be the home of this many times the mean. With less room, a change of the fleet would move more keys. */
const maxLoadFactor = 1.25;

interface Member {
  readonly label: string;
  readonly hash: number;
  room: number;
}

/** Returns the home of each key: the member that has the highest score for it, among those that still have room. */
export function assign(keys: ReadonlySet<string>, fleet: ReadonlySet<string>): ReadonlyMap<string, string> {
  const mean = keys.size / fleet.size;
  const room = Math.max(Math.ceil(mean), Math.floor(mean * maxLoadFactor));
  const members = [...fleet].sort().map((label): Member => ({ label, hash: hashOf(label), room }));
  const homes = new Map<string, string>();
  for (const key of [...keys].sort()) {
    const home = bestMember(members, hashOf(key));
    homes.set(key, home.label);
    home.room -= 1;
    if (home.room === 0) members.splice(members.indexOf(home), 1);
  }
  return homes;
}

function bestMember(members: readonly Member[], keyHash: number): Member {
  // The members have room for all keys, so one is always left.
  let best = members[0]!;
  let bestScore = mix(keyHash ^ best.hash);
  // With an iterator, the first assignment of a process takes much longer, because it runs before it is optimized.
  for (let index = 1; index < members.length; index++) {
    const member = members[index]!; // The index is within the array.
    const score = mix(keyHash ^ member.hash);
    if (score <= bestScore) continue;
    best = member;
    bestScore = score;
  }
  return best;
}

/** The 32-bit FNV-1a of the UTF-16 code units. It is mixed, because similar keys would otherwise have similar hashes. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return mix(hash);
}

/** The finalizer of MurmurHash3, with a signed result. */
function mix(value: number): number {
  const once = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
}
