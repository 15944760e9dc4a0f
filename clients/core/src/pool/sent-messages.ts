// Remembers the `sendId` of each stored message, so that no message is stored twice. A client that was interrupted
// cannot know whether its last messages were stored, and sends them again.

import { KeyedQueues } from '@rockpool/async/serial-queue';
import { utf8 } from '@rockpool/protocol';
import type { StorePort } from '../base/ports.ts';
import { rowKeys } from '../base/store/row-keys.ts';
import type { Row } from '../base/store/row-writer.ts';
import type { Id } from '../view/entries.ts';

/** Only the newest ids are kept, because at its next start a client repeats only the messages that it sent last. */
export const SEND_IDS_MAX = 500;

interface Sent {
  /** A counter orders the messages instead of a time, because a clock may go back. */
  readonly number: number;
  readonly entryId: Id;
}

/** One instance serves all pools, because a message to a private chat may go to a different pool when it is resent. */
export class SentMessages {
  readonly #store: StorePort;
  /** The stored messages by `sendId`, oldest first. */
  readonly #sent = new Map<string, Sent>();
  readonly #writes = new KeyedQueues();
  #loaded: Promise<void> | undefined;
  #lastNumber = 0;

  constructor(store: StorePort) {
    this.#store = store;
  }

  /** Resolves with the id of the entry that was stored for this `sendId`, if any. */
  async find(sendId: string | undefined): Promise<Id | undefined> {
    if (sendId === undefined) return undefined;
    this.#loaded ??= this.#load().catch((cause: unknown) => {
      this.#loaded = undefined;
      throw cause;
    });
    await this.#loaded;
    return this.#sent.get(sendId)?.entryId;
  }

  /**
   * Runs `write` unless the message is already stored. `write` must store the given rows in the same batch as the
   * message's record.
   */
  async once(
    sendId: string | undefined,
    write: (rowsOf?: (entryId: Id) => readonly Row[]) => Promise<Id | undefined>,
  ): Promise<Id | undefined> {
    if (sendId === undefined) return write();
    return this.#writes.run(
      sendId,
      async () => (await this.find(sendId)) ?? this.#write(sendId, write),
    );
  }

  async #write(sendId: string, write: Parameters<SentMessages['once']>[1]) {
    const number = ++this.#lastNumber;
    const forgotten = [...this.#sent.keys()].slice(0, 1 - SEND_IDS_MAX);
    const entryId = await write((entryId) => [
      [rowKeys.sent + sendId, utf8(JSON.stringify({ number, entryId }))],
      ...forgotten.map((id): Row => [rowKeys.sent + id, undefined]),
    ]);
    if (entryId === undefined) return undefined;
    for (const id of forgotten) this.#sent.delete(id);
    this.#sent.set(sendId, { number, entryId });
    return entryId;
  }

  async #load(): Promise<void> {
    const rows = (await this.#store.list(rowKeys.sent)).map(([key, row]) => {
      const sent: Sent = JSON.parse(new TextDecoder().decode(row));
      return [key.slice(rowKeys.sent.length), sent] as const;
    });
    for (const [id, sent] of rows.sort(([, a], [, b]) => a.number - b.number)) {
      this.#sent.set(id, sent);
      this.#lastNumber = sent.number;
    }
  }
}
