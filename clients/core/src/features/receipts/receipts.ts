// Writes this person's read receipts, and aggregates who has seen each message.

import { oneOf } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { succeeded } from '../../base/result.ts';
import { Soon } from '../../base/soon.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { AsyncActionResult, DevicePluginOf, PoolPluginOf } from '../../engine/feature.ts';
import type { PoolWithLogs, PoolWithMessages } from '../../pool/open-pool.ts';
import type { Aggregator, MessageWithRelations } from '../../pool/relations/aggregate-entry.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import type { Lengths } from '../../pool/unread/read-markers.ts';
import { withMessage } from '../../pool/write-message.ts';
import type { StoredRecord } from '../../records/logs/device-log.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { Aggregations, Id } from '../../view/entries.ts';
import type { receipts } from './api.ts';
import { SEEN_DELAY_MS, SEEN_MEMBERS_MAX } from './limits.ts';
import { SeenLengths, seenBodies } from './seen.ts';

const ACKNOWLEDGE = relationKind('acknowledge', { read: () => true });

export function start(
  _: FeatureContext,
  { values }: SignIn,
): DevicePluginOf<typeof receipts, PoolWithMessages & PoolWithLogs> {
  const sharesSeen = () => values.get('privacy', 'seen', oneOf(0, 1)) === 1;
  return {
    actions: {
      shareSeen: (isShared) =>
        values.set('privacy', 'seen', isShared ? 1 : 0).then(() => succeeded()),
    },
    me: () => (sharesSeen() ? { sharesSeen: true } : {}),
    pool: (openPool) => new Receipts(openPool, sharesSeen),
  };
}

class Receipts implements PoolPluginOf<typeof receipts> {
  readonly readers = [{ add: (record: StoredRecord) => this.#add(record) }];
  readonly aggregator: Aggregator = {
    relations: [ACKNOWLEDGE],
    fields: ['seenBy'],
    aggregate: (message) => this.#aggregate(message),
  };
  readonly actions = { markSeen: (entryId: Id) => this.#acknowledge(entryId) };
  readonly #openPool: PoolWithMessages & PoolWithLogs;
  readonly #sharesSeen: () => boolean;
  readonly #seen = new SeenLengths();
  /** The person's read positions that have not been written as receipts yet, by log key. */
  readonly #unreportedPositions = new Map<string, number>();
  readonly #delayedWrite: Soon;

  constructor(openPool: PoolWithMessages & PoolWithLogs, sharesSeen: () => boolean) {
    const { platform } = openPool.scope;
    this.#openPool = openPool;
    this.#sharesSeen = sharesSeen;
    // If this write fails or is stopped, the receipt for the next message that the person sees covers the earlier ones.
    this.#delayedWrite = new Soon(openPool.scope, SEEN_DELAY_MS, () =>
      logOf(platform, 'receipts').spawn(this.#writeReceipts(), 'A read receipt was not written.'),
    );
    openPool.events.on('read', (lengths) => this.#onRead(lengths));
  }

  #add(record: StoredRecord): void {
    const { authors, entries, userId } = this.#openPool;
    this.#seen.add(record, authors.authorOf, (logKey, from, to) => {
      const isOwn = authors.userOf(deviceOf(logKey)) === userId;
      entries.aggregations.outdateRange(logKey, [from, to], isOwn ? 'all' : 'kept');
    });
  }

  /** [CON-3] Lists who has seen a message, if it is this person's own or is marked as important. */
  #aggregate({
    entry,
    origin,
    relations,
    lastEdit,
    aggregations,
  }: MessageWithRelations): Aggregations {
    const isImportant = aggregations.importance !== undefined;
    if (entry.whisperTo !== undefined || !(entry.mine || isImportant)) return {};
    const { authors, keeping } = this.#openPool;
    // A member's read position does not prove that they saw a message from before they joined, because such messages
    // are marked as read without being shown.
    const hasText = (user: string) => {
      const device = authors.deviceOf(user) ?? '';
      const mayBeUnseen = isImportant && keeping.isHistoryFor(device, origin.written);
      return !mayBeUnseen && !keeping.isHiddenFrom(device, origin.written);
    };
    // Read positions do not count for an edited important message, because a log's length does not say which version
    // somebody has seen.
    const readers = isImportant && lastEdit ? [] : this.#seen.usersOf(...positionOfEntry(entry.id));
    const ofThisText = lastEdit ? relations.slice(relations.indexOf(lastEdit) + 1) : relations;
    const acknowledging = ofThisText.filter(ACKNOWLEDGE.has).map(({ user }) => user);
    const seenBy = [...new Set([...readers.filter(hasText), ...acknowledging])]
      .filter((user) => user !== entry.author.userId)
      .sort();
    return seenBy.length > 0 ? { seenBy } : {};
  }

  #acknowledge(entryId: Id): AsyncActionResult {
    const openPool = this.#openPool;
    return withMessage(openPool, entryId, async ({ seenBy = [] }, of) => {
      if (!seenBy.includes(openPool.userId))
        await openPool.writeSecond('acknowledge', { v: 1, of });
      return succeeded();
    });
  }

  #onRead(lengths: Lengths): void {
    if (!this.#sharesSeen() || this.#openPool.isOwn) return;
    for (const [logKey, length] of lengths)
      if (this.#needsReceipts(logKey)) this.#unreportedPositions.set(logKey, length);
    if (this.#unreportedPositions.size > 0) this.#delayedWrite.request();
  }

  /**
   * [CON-3] Returns whether to write read receipts for this log. Each receipt goes to every device, so in a large pool
   * they are written only for important messages.
   */
  #needsReceipts(logKey: string): boolean {
    const { authors, members, ignored, entries, userId, deviceId, logs, keeping } = this.#openPool;
    const author = authors.userOf(deviceOf(logKey)) ?? userId;
    if (author === userId || ignored.isBlocked(author) || logs.isSecond(logKey)) return false;
    if (members.all().size <= SEEN_MEMBERS_MAX) return true;
    return entries.aggregations.kept().some((entry) => {
      const { id, importance, seenBy = [] } = entry;
      const isEdited = entry.kind === 'text' && entry.versions !== undefined;
      if (!importance || isEdited || positionOfEntry(id)[0] !== logKey) return false;
      const written = entries.aggregations.writtenOf(id);
      return !seenBy.includes(userId) && !(written && keeping.isHistoryFor(deviceId, written));
    });
  }

  async #writeReceipts(): Promise<void> {
    const openPool = this.#openPool;
    const due = this.#sharesSeen() ? [...this.#unreportedPositions] : [];
    this.#unreportedPositions.clear();
    const updates = due.filter(
      ([key, length]) => length > this.#seen.lengthOf(key, openPool.userId),
    );
    for (const body of seenBodies(updates)) await openPool.writeSecond('seen', body);
  }
}
