// Keeps the part of a long history to which the user has jumped. Its entries are in the timeline like the newest
// entries, so that edits, reactions and retractions reach them. Only one such part is kept.

import type { Timeline } from '../../records/timeline.ts';
import type { Entry } from '../../view/entries.ts';
import type { EarlierView } from '../../view/pool.ts';

/** The time between two messages, excluding both. An end is undefined if there is no further message on that side. */
export interface TimeSpan {
  readonly olderMs: number | undefined;
  readonly newerMs: number | undefined;
}

/** A span of time that includes neither of its ends. */
type Bounds = readonly [afterMs: number, beforeMs: number];

export class EarlierEntries {
  readonly #timeline: Timeline;
  readonly #changed: () => void;
  readonly #reading = new Set<Bounds>();
  #shown: Bounds | undefined;
  #view: EarlierView | undefined;

  constructor(timeline: Timeline, changed: () => void) {
    this.#timeline = timeline;
    this.#changed = changed;
  }

  /** Returns true if the entry must stay in memory, because it lies in the span that is shown or being read. */
  keeps({ timeMs }: Entry): boolean {
    const has = (bounds?: Bounds) => bounds && bounds[0] < timeMs && timeMs < bounds[1];
    return has(this.#shown) || [...this.#reading].some(has);
  }

  /**
   * Shows the messages of a time span, which `read` must load into the timeline. The span is merged with the one that
   * is already shown if they overlap, and replaces it otherwise.
   */
  async show({ olderMs = -1, newerMs }: TimeSpan, read: () => Promise<void>): Promise<void> {
    // The span must have an end, or all later messages would stay in memory.
    const endMs = (this.#timeline.items(this.#timeline.length - 1)[0]?.key.ms ?? 0) + 1;
    const added: Bounds = [olderMs, newerMs ?? endMs];
    this.#reading.add(added);
    try {
      await read();
    } finally {
      this.#reading.delete(added);
    }
    const [afterMs, beforeMs] = this.#shown ?? added;
    const overlaps = added[0] < beforeMs && afterMs < added[1];
    this.#shown = overlaps ? [Math.min(afterMs, added[0]), Math.max(beforeMs, added[1])] : added;
    this.#changed();
  }

  /**
   * Returns the span's entries that lie before the newest `count` entries of the timeline. The same object is returned
   * until the entries change.
   */
  view(count: number, isShown: (entry: Entry) => boolean): EarlierView | undefined {
    if (this.#shown === undefined) return undefined;
    const timeline = this.#timeline;
    const [olderMs, newerMs] = this.#shown;
    const indexOf = (ms: number) => timeline.length - timeline.countSince(ms);
    const newestAt = timeline.length - count;
    const items = timeline.items(indexOf(olderMs + 1), Math.min(indexOf(newerMs), newestAt));
    const entries = items.map(({ entry }) => entry).filter(isShown);
    if (entries.length === 0) return undefined;
    const hasGap = indexOf(newerMs) <= newestAt;
    const view = { entries, ...(olderMs >= 0 && { olderMs }), ...(hasGap && { newerMs }) };
    if (!isSame(this.#view, view)) this.#view = view;
    return this.#view;
  }
}

function isSame(a: EarlierView | undefined, b: EarlierView): boolean {
  if (a === undefined || a.olderMs !== b.olderMs || a.newerMs !== b.newerMs) return false;
  return a.entries.length === b.entries.length && a.entries.every((it, at) => it === b.entries[at]);
}
