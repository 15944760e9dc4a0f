// Tells a pool what this person has seen, if they allow that.

import type { SecondBodies } from '@rockpool/protocol';
import { SEEN_DELAY_MS, SEEN_MEMBERS_MAX } from '../../limits.ts';
import type { RoomParts } from '../../pool/room-parts.ts';
import type { Lengths } from '../../pool/unread/read-marks.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { recordPlace } from '../../records/logs/entry-id.ts';
import { seenBodies } from './seen.ts';

export interface SeenWriterHost extends RoomParts {
  isFirstLog(logKey: string): boolean;
  write(body: SecondBodies['seen']): Promise<unknown>;
}

export class SeenWriter {
  readonly #host: SeenWriterHost;
  readonly #due = new Map<string, number>();
  #cancel: (() => void) | undefined;

  constructor(host: SeenWriterHost) {
    this.#host = host;
  }

  /** The person has read these logs up to these lengths on this device. */
  onRead(lengths: Lengths): void {
    const { host, values, members } = this.#host;
    if (!values.sharesSeen || members.isOwn) return;
    for (const [logKey, length] of lengths) if (this.#isTold(logKey)) this.#due.set(logKey, length);
    if (this.#due.size === 0) return;
    this.#cancel ??= host.platform.clock.after(SEEN_DELAY_MS, () => this.#flush());
  }

  /** [CON-3] Each `seen` goes to every device, so in a large pool it is written for important messages only. */
  #isTold(logKey: string): boolean {
    const { authors, members, ignored, entries, userId, isFirstLog } = this.#host;
    const author = authors.userOf(deviceOf(logKey)) ?? userId;
    if (author === userId || ignored.isBlocked(author) || !isFirstLog(logKey)) return false;
    if (members.all().size <= SEEN_MEMBERS_MAX) return true;
    return entries.marks.marked().some((entry) => {
      const { id, importance, seenBy = [] } = entry;
      const isEdited = entry.kind === 'text' && entry.versions !== undefined;
      return importance && !isEdited && recordPlace(id)[0] === logKey && !seenBy.includes(userId);
    });
  }

  stop(): void {
    this.#cancel?.();
  }

  /** If this fails or is stopped, the next message that the person sees makes up for it. */
  #flush(): void {
    this.#cancel = undefined;
    const due = this.#host.values.sharesSeen ? [...this.#due] : [];
    this.#due.clear();
    this.#write(due).catch(() => {});
  }

  async #write(lengths: Lengths): Promise<void> {
    const { entries, userId, write } = this.#host;
    const news = lengths.filter(
      ([key, length]) => length > entries.marks.seen.lengthOf(key, userId),
    );
    for (const body of seenBodies(news)) await write(body);
  }
}
