// Reads and writes the records that say which messages of a chat are copies of whispers.

import type { OpenPool } from '../../../pool/open-pool.ts';
import type { Message } from '../../../pool/relations/aggregate-entry.ts';
import type { NewestRecords } from '../../../records/readers.ts';
import type { Id } from '../../../view/entries.ts';
import { settingIn } from '../setting-in.ts';

const COPY_KEY = 'chatCopy';

/** [CHAT-6] Describes a whisper that its author has written again in the chat's own pool. */
export interface Copy {
  readonly author: Id;
  readonly whisperId: Id;
  readonly copyId: Id;
  /** This is the time of the original whisper, not of the copy. */
  readonly timeMs: number;
}

export function readCopies(openPool: OpenPool): NewestRecords<Copy> {
  return openPool.newestRecords({
    read: (record) => {
      const [author, value = ''] = settingIn(openPool, record, COPY_KEY) ?? [];
      const [whisperId = '', copyId = '', time] = value.split(' ');
      const timeMs = Number(time);
      if (author === undefined || !Number.isSafeInteger(timeMs) || timeMs < 0) return undefined;
      return [`${author}/${copyId}`, { author, whisperId, copyId, timeMs }];
    },
    changed: openPool.changed,
  });
}

export async function writeCopy(
  openPool: OpenPool,
  { id, timeMs }: Message,
  copyId: Id,
): Promise<void> {
  const value = `${id} ${copyId} ${Math.floor(timeMs)}`;
  await openPool.writeSecond('setting', { v: 1, key: COPY_KEY, value });
}

export function copyOf(copies: readonly Copy[], { id, author }: Message): Copy | undefined {
  return copies.find((it) => it.whisperId === id && it.author === author.userId);
}
