// Maintains the timeline lines that say who has changed their name. [CON-13] A member whom the owners have silenced
// gets no such line, because they could otherwise post any text as a name.

import { markStored, type TimelineItem, type TimelineKey } from '../../records/timeline.ts';
import type { PersonView } from '../../view/entries.ts';
import type { Rename } from '../members/renames.ts';
import type { EntryWindow } from './entry-window.ts';

interface RenameLinesDeps {
  /** This user's id, in hex. */
  readonly self: string;
  readonly window: Pick<EntryWindow, 'timeline' | 'insert'>;
  person(user: string): PersonView;
  wasSilenced(user: string, key: TimelineKey): boolean;
}

export class RenameLines {
  readonly #deps: RenameLinesDeps;
  /**
   * The hidden lines of silenced members are kept by entry id, because the record that ends the silencing may arrive
   * after the rename.
   */
  readonly #withheld = new Map<string, TimelineItem>();

  constructor(deps: RenameLinesDeps) {
    this.#deps = deps;
  }

  show({ record: { id, user, key, name }, nameBefore }: Rename, wasStored: boolean): void {
    const { self, window, person, wasSilenced } = this.#deps;
    window.timeline.remove(id);
    this.#withheld.delete(id);
    if (nameBefore === undefined) return;
    const base = {
      id,
      author: person(user),
      deviceId: key.device,
      mine: user === self,
      timeMs: key.ms,
      heldByOthers: 0,
    };
    const item = { key, entry: { ...base, kind: 'renamed' as const, name, nameBefore } };
    if (wasSilenced(user, key)) this.#withheld.set(id, item);
    else window.insert([wasStored ? markStored(item) : item]);
  }

  onRulesChanged(): void {
    const { window, person, wasSilenced } = this.#deps;
    for (const [id, { key, entry }] of this.#withheld) {
      if (entry.kind !== 'renamed' || wasSilenced(entry.author.userId, key)) continue;
      this.#withheld.delete(id);
      const author = person(entry.author.userId);
      window.insert([markStored({ key, entry: { ...entry, author } })]);
    }
    for (const { key, entry } of window.timeline.items()) {
      if (entry.kind !== 'renamed' || !wasSilenced(entry.author.userId, key)) continue;
      window.timeline.remove(entry.id);
      this.#withheld.set(entry.id, { key, entry });
    }
  }
}
