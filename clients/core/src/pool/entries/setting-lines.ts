// [CON-15] Maintains the timeline lines that say who has changed a pool setting, the pool's name or a shared folder.
// Each update rebuilds the lines from the currently valid changes.

import { entryId } from '../../records/logs/entry-id.ts';
import { markStored, type TimelineItem } from '../../records/timeline.ts';
import type { PersonView, SettingEntry } from '../../view/entries.ts';
import type { Keeping } from '../rules/keeping.ts';
import type { Change, Rules } from '../rules/rules.ts';
import type { EntryWindow } from './entry-window.ts';

export type ShownChange = Pick<
  Change,
  'position' | 'poolSeq' | 'key' | 'setting' | 'author' | 'wasStored'
>;

interface SettingLinesDeps {
  /** This user's id, in hex. */
  readonly self: string;
  readonly window: Pick<EntryWindow, 'timeline' | 'insert'>;
  /** Returns the change in the newest `pool` record, which names the pool. */
  naming(): ShownChange | undefined;
  person(user: string): PersonView;
  wasSilenced(user: string, key: ShownChange['key']): boolean;
}

interface Sources {
  readonly rules: Rules;
  readonly keeping: Pick<Keeping, 'startMs'>;
  changed(): void;
}

export class SettingLines {
  readonly #deps: SettingLinesDeps & Sources;
  #ids: ReadonlySet<string> = new Set();
  #ofFolders: readonly ShownChange[] = [];

  constructor(deps: SettingLinesDeps, { rules, keeping, changed }: Sources) {
    this.#deps = { ...deps, rules, keeping, changed };
  }

  showFolders(changes: readonly ShownChange[]): void {
    this.#ofFolders = changes;
    this.update();
  }

  update(): void {
    const { window, rules, keeping, naming, wasSilenced } = this.#deps;
    const changes = [
      (rules.name === undefined && naming()) || [],
      rules.changes,
      this.#ofFolders.filter(({ author, key }) => !wasSilenced(author, key)),
    ].flat();
    const { startMs } = keeping;
    // Settings that the founder makes before the first invite get no line, because nobody else saw the earlier value.
    const told = changes.filter(({ poolSeq, key }) => poolSeq > 0 && key.ms >= startMs);
    const ids = new Set(told.map(({ position }) => entryId(...position)));
    const gone = [...this.#ids].filter((id) => !ids.has(id));
    for (const id of gone) window.timeline.remove(id);
    this.#ids = ids;
    const added = told.filter(({ position, setting }) => {
      const id = entryId(...position);
      const shown = window.timeline.find(id);
      if (shown?.kind === 'setting' && shown.value === setting.value) return false;
      // A line's value can change: a long pool name is first shown shortened, and the full name arrives separately.
      window.timeline.remove(id);
      return true;
    });
    if (added.length + gone.length === 0) return;
    window.insert(added.map((it) => this.#itemOf(it)));
    this.#deps.changed();
  }

  #itemOf({ position, key, setting, author, wasStored }: ShownChange): TimelineItem {
    const { self, person } = this.#deps;
    const { whom, ...said } = setting;
    const entry: SettingEntry = {
      kind: 'setting',
      ...said,
      ...(whom !== undefined && { whom: { ...person(whom), isMe: whom === self } }),
      id: entryId(...position),
      author: person(author),
      deviceId: key.device,
      mine: author === self,
      timeMs: key.ms,
      heldByOthers: 0,
    };
    return wasStored ? markStored({ key, entry }) : { key, entry };
  }
}
