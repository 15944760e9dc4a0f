// Defines the interface through which a pool shows and counts whispers (private messages). The `whispers` feature
// implements it, and does the encryption.

import type { Bytes, Ref } from '@rockpool/protocol';
import type { WhisperContent } from '@rockpool/protocol/conversation';
import type { Position, StoredRecord } from '../../records/logs/device-log.ts';
import type { RecordBatch } from '../../records/logs/record-batch.ts';
import type { Id } from '../../view/entries.ts';

export interface PrivateMessages {
  /** Resolves once the whispers among the records read so far have been decrypted and turned into entries. */
  readonly opened: Promise<void>;
  /** Resolves with the id of the new entry, or with undefined if no device of the recipient is known. */
  write(
    to: Ref,
    content: Omit<WhisperContent, 'v' | 'to'>,
    rowsOf?: RecordBatch['rowsOf'],
  ): Promise<Id | undefined>;
  /** Resolves with undefined unless the record is a whisper that this user can read. */
  contentOf(record: StoredRecord): Promise<WhisperContent | undefined>;
  /** Returns the key of a whisper that this user has decrypted. */
  keyOf(position: Position): Bytes | undefined;
  /** Returns the number of devices on which the recipient (hex user id) can read this user's whisper. */
  copiesOf(position: Position, to: string): number;
  /** Returns the length of a log up to the newest record that a whisper needs. */
  endOf(logKey: string): number;
  /** Called when another device reports that it stores more of a second log, where whispers and their keys are. */
  onStored(): void;
  /** Called when an entry of any kind has been dropped from memory. */
  onRemoved(entryId: Id): void;
}
