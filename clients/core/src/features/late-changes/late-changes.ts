// New edits of texts that are older than the view, and new reactions to them. Comparing two views does not show these.

import { toHex } from '@rockpool/protocol';
import { LATE_ENTRIES_MAX } from '../../limits.ts';
import type { PoolEntries } from '../../pool/entries/pool-entries.ts';
import type { RecordAuthors } from '../../pool/members/record-authors.ts';
import { type HeldRecord, shownTime } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { LateChange } from '../../view/pool.ts';
import { asEmoji } from '../reactions/emoji.ts';

export interface LateChangesHost {
  readonly entries: Pick<PoolEntries, 'window' | 'stored'>;
  readonly authors: RecordAuthors;
  /** Earlier notes are left out. A device that fetches a long history would look up the message of each. */
  readonly sinceMs: number;
  changed(): void;
}

export class LateChanges {
  /** Since the last published view. */
  unpublished: readonly LateChange[] = [];
  readonly #host: LateChangesHost;

  constructor(host: LateChangesHost) {
    this.#host = host;
  }

  /** A record of any kind has been stored. */
  async add(record: HeldRecord): Promise<void> {
    const { entries, authors, sinceMs, changed } = this.#host;
    if (!entries.window.hasOlder || shownTime(record).ms < sinceMs) return;
    const body = secondBodyOf(record);
    if (body?.kind !== 'edit' && body?.kind !== 'reaction') return;
    const entry = await entries.stored.withId(toHex(body.of));
    const userId = authors.authorOf(record);
    if (entry?.kind !== 'text' || entry.whisperTo !== undefined || userId === undefined) return;
    if (entries.window.newest().some(({ id }) => id === entry.id)) return;
    const emoji = body.kind === 'reaction' ? asEmoji(body.emoji) : undefined;
    const reaction = emoji && 'on' in body && { userId, emoji, isOn: body.on === 1 };
    const isEdited = 'text' in body && body.text === entry.text && userId === entry.author.userId;
    if ((!reaction && !isEdited) || this.unpublished.length >= LATE_ENTRIES_MAX) return;
    const { id: entryId, timeMs } = entry;
    this.unpublished = [...this.unpublished, { entryId, timeMs, ...(reaction && { reaction }) }];
    changed();
  }
}
