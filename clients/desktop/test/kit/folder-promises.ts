// For the random test of a pool: what people have written, what they were told is backed up, and what follows from that for
// each device that says it is up to date. It knows nothing of batches and parcels.

/** By path: the size of a file. No two contents have the same size, so a phone's list says as much as a disk. */
export type Sizes = ReadonlyMap<string, number>;

/** News needs this long to reach a device that is on. */
const UPDATE_MS = 5_000;

interface Content {
  readonly text: string;
  /** The sizes of what people who saw it have put in its place. */
  readonly successors: number[];
  isDeleted: boolean;
}

/** A device has this content, or has taken it away from the path `from`. */
interface Change {
  readonly size: number;
  readonly from?: string;
}

export class Promises<Device> {
  /** Rises with everything that may turn a claim false. */
  revision = 0;
  readonly #contents = new Map<number, Content>();
  /** The changes of each device that were not called backed up yet. */
  readonly #unsafe = new Map<Device, Change[]>();
  /** The others, with the time at which they first were. */
  readonly #safe = new Map<string, Change & { readonly ms: number }>();
  /** The files that a person has brought back. Whoever took them away before did not see that. */
  readonly #sharedAnew = new Set<string>();

  /** Returns the text for a new file of about this size. */
  draft(bytes: number): string {
    const size = bytes + this.#contents.size;
    const text = `v${size};`.padEnd(size, '.');
    this.#contents.set(size, { text, successors: [], isDeleted: false });
    return text;
  }

  onWritten(device: Device, size: number): void {
    this.#add(device, { size });
  }

  textOf(size: number): string | undefined {
    return this.#contents.get(size)?.text;
  }

  /** A person who sees this content at the path renames it, deletes it, or replaces it by the content with the size `fate`. */
  takeAway(device: Device, from: string, size: number, fate: 'renamed' | 'deleted' | number): void {
    const content = this.#contents.get(size);
    if (content === undefined) throw new Error(`nobody has written what is at ${from}`);
    if (fate === 'deleted') content.isDeleted = true;
    if (typeof fate === 'number') content.successors.push(fate);
    this.#add(device, { size, from });
  }

  /** The device says that its own changes are backed up. */
  onBackedUp(device: Device, ms: number): void {
    this.#promise(this.#unsafe.get(device) ?? [], ms);
    this.#unsafe.delete(device);
  }

  /** A device says that the backup has these files. */
  onFound(sizes: Sizes, ms: number): void {
    const held = [...sizes.values()].map((size) => ({ size }));
    this.#promise(held, ms);
  }

  onHandedOver(from: Device, to: Device): void {
    for (const change of this.#unsafe.get(from) ?? []) this.#add(to, change);
    this.#unsafe.delete(from);
  }

  /** What it alone had may be gone. */
  onDestroyed(device: Device): void {
    this.#unsafe.delete(device);
  }

  /** These files are shared anew, unless they were called backed up, and were not taken away before `forgottenMs`. */
  onRescued(sizes: Sizes, forgottenMs: number): void {
    for (const [from, size] of sizes) {
      const goneMs = this.#safe.get(keyOf({ size, from }))?.ms ?? Infinity;
      const isKnown = this.#safe.has(keyOf({ size })) && goneMs >= forgottenMs;
      if (!isKnown) this.#sharedAnew.add(keyOf({ size, from }));
    }
  }

  /** A person asks for the files that were at these paths before, which may be some that were taken away. */
  onGivenUp(paths: readonly string[]): void {
    for (const [key, { from = '' }] of this.#safe)
      if (paths.includes(from)) this.#sharedAnew.add(key);
  }

  hasUnsafe(device: Device): boolean {
    return this.#unsafe.has(device);
  }

  /** What speaks against these files being up to date on a device that has been on since `startedMs`. */
  against(sizes: Sizes, nowMs: number, startedMs = nowMs): readonly string[] {
    const knownMs = Math.max(startedMs, nowMs - UPDATE_MS);
    const known = [...this.#safe.values()].filter(({ ms }) => ms <= knownMs);
    const here = new Set(sizes.values());
    const lives = (size: number): boolean => {
      const { isDeleted = false, successors = [] } = this.#contents.get(size) ?? {};
      return here.has(size) || isDeleted || successors.some(lives);
    };
    return known.flatMap(({ size, from }) => {
      if (from === undefined) return lives(size) ? [] : `it lacks v${size}`;
      if (this.#sharedAnew.has(keyOf({ size, from }))) return [];
      return sizes.get(from) === size ? `it still has v${size} at ${from}` : [];
    });
  }

  #promise(changes: readonly Change[], ms: number): void {
    for (const change of changes) {
      const key = keyOf(change);
      if (!this.#safe.has(key)) this.#safe.set(key, { ...change, ms });
    }
  }

  #add(device: Device, change: Change): void {
    this.#unsafe.set(device, [...(this.#unsafe.get(device) ?? []), change]);
    this.revision++;
  }
}

function keyOf({ size, from }: Change): string {
  return `${size} ${from}`;
}
