// [WEL-2] [WEL-3] Which of this device's records belong into a welcome. They are read once, and again when they change.

import { toHex } from '@rockpool/protocol';
import { isTextOrFile } from '../../pool/notes/marked-entry.ts';
import type { Room } from '../../pool/room.ts';
import {
  heldStandingRecords,
  isStanding,
  recordToPassOn,
  withLinkingHeaders,
} from '../../pool/standing-records.ts';
import { type HeldRecord, positionOf } from '../../records/logs/device-log.ts';
import { recordPlace } from '../../records/logs/entry-id.ts';
import { messageOf } from '../../records/logs/expiring-notes.ts';
import type { Layer } from './forms.ts';
import { RECENT_MESSAGES_MAX } from './limits.ts';

export interface Content {
  readonly layer: Layer;
  readonly record: HeldRecord;
  /** In the layer `messages`: the record itself, or the one that it is a note on. */
  readonly message?: HeldRecord | undefined;
}

export class Contents {
  readonly #room: Room;
  #standing: readonly Content[] | undefined;
  /** By entry: the notes on a message, and then the message, which must not be shown without its edits. */
  #messages = new Map<string, readonly HeldRecord[]>();
  #isStandingOutdated = false;
  /** The messages (record ids in hex) that have got notes since they were read. Undefined if all must be read. */
  #noted: Set<string> | undefined;

  constructor(room: Room) {
    this.#room = room;
  }

  outdate(): void {
    this.#isStandingOutdated = true;
    this.#noted = undefined;
  }

  /** Returns whether a welcome may need the new record. */
  onRecord(record: HeldRecord): boolean {
    const message = messageOf(record);
    if (message !== undefined) this.#noted?.add(toHex(message));
    if ((this.#noted?.size ?? 0) > RECENT_MESSAGES_MAX) this.#noted = undefined;
    this.#isStandingOutdated ||= isStanding(record);
    return !!message || isStanding(record) || ['text', 'file'].includes(record.header.kind);
  }

  async standing(): Promise<readonly Content[]> {
    if (this.#isStandingOutdated) this.#standing = undefined;
    this.#isStandingOutdated = false;
    this.#standing ??= (await heldStandingRecords(this.#room)).map((record) => ({
      layer: record.wire.body ? 'standing' : 'headers',
      record,
    }));
    return this.#standing;
  }

  /** The newest first. */
  async recent(): Promise<readonly Content[]> {
    const entries = this.#room.entries.newest().filter((it) => isTextOrFile(it) && !it.whisperTo);
    const [before, noted] = [this.#messages, this.#noted];
    [this.#messages, this.#noted] = [new Map(), new Set()];
    const read = entries.slice(-RECENT_MESSAGES_MAX).map(async ({ id }) => {
      const records = before.get(id) ?? [];
      const message = records.at(-1);
      const isCurrent = message !== undefined && noted?.has(toHex(message.id)) === false;
      return [id, isCurrent ? records : await this.#read(id)] as const;
    });
    this.#messages = new Map(await Promise.all(read.reverse()));
    const messages = new Map(
      [...this.#messages.values()].flatMap((all) => all.map((it) => [it, all.at(-1)] as const)),
    );
    return (await withLinkingHeaders(this.#room, [...messages.keys()])).map((record) => ({
      layer: record.wire.body ? 'messages' : 'headers',
      record,
      message: messages.get(record),
    }));
  }

  async #read(entryId: string): Promise<readonly HeldRecord[]> {
    const { logs, keeping } = this.#room;
    const message = await recordToPassOn(this.#room, recordPlace(entryId));
    if (message?.wire.body === undefined || keeping.isPrivate(message.header)) return [];
    const counts = (note: HeldRecord) =>
      toHex(messageOf(note) ?? note.id) === toHex(message.id) &&
      !logs.isUnconfirmed(positionOf(note));
    return [...(await logs.notesOn(message.id)).filter(counts), message];
  }
}
