// Reads single messages with their marks, however old, without keeping them in memory.

import { fromHex, toHex } from '@rockpool/protocol';
import { positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, recordPlace } from '../../records/logs/entry-id.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import type { Entry, Quote } from '../../view/entries.ts';
import { quoteOf } from './aggregate-entry.ts';

export interface StoredMessagesDeps {
  logs(): PoolLogs;
  /** The entry, if it is in memory. */
  find(entryId: string): Entry | undefined;
  /** The entry of a record that is no file and no whisper. `quote` gets the record id (hex) that it answers. */
  entryOf(record: StoredRecord, quote: (id: string) => Quote): Entry | undefined;
  idsWithUnreadRelations(entryId: string): readonly string[];
  addRelations(records: readonly StoredRecord[]): void;
}

export class StoredMessages {
  readonly #deps: StoredMessagesDeps;

  constructor(deps: StoredMessagesDeps) {
    this.#deps = deps;
  }

  /** Returns the messages that exist, in any order. `readRelations` adds the notes about record ids (hex) to those in memory. */
  async at(
    entryIds: readonly string[],
    readRelations: (ids: readonly string[]) => Promise<void>,
  ): Promise<readonly Entry[]> {
    const { find, logs, idsWithUnreadRelations } = this.#deps;
    const before = entryIds.flatMap((id) => find(id) ?? []);
    const others = entryIds.filter((id) => find(id) === undefined).map(recordPlace);
    const records = await logs().reader.readAt(others);
    await readRelations([
      ...before.flatMap(({ id }) => idsWithUnreadRelations(id)),
      ...records.flatMap((record) => [toHex(record.id), logs().formerId(record) ?? []].flat()),
    ]);
    const shown = before.map((entry) => find(entry.id) ?? entry);
    for (const record of records) await this.#showOffer(record);
    const read = await Promise.all(
      records.map((it) => (it.header.kind === 'file' ? this.#shown(it) : this.of(it))),
    );
    return [...shown, ...read.flatMap((entry) => entry ?? [])];
  }

  /** The message with this record id (hex), with its edits. It may lack its other notes, of which there can be many. */
  async withId(id: string): Promise<Entry | undefined> {
    const record = await this.#find(id);
    return record && (this.#shown(record) ?? this.of(record));
  }

  /** Like `withId`, but reads all notes of the message first. */
  async withRelations(id: string): Promise<Entry | undefined> {
    await this.readRelations([id]);
    return this.withId(id);
  }

  /** Adds the notes about these record ids (hex) to those in memory. */
  readonly readRelations = async (ids: readonly string[]): Promise<void> => {
    const { logs, addRelations } = this.#deps;
    for (const id of ids) addRelations(await logs().relationsTo(fromHex(id) ?? new Uint8Array(0)));
  };

  /** Adds the message and all its notes to those in memory. It stays there if a marker keeps it. */
  async show(id: string): Promise<Entry | undefined> {
    await this.readRelations([id]);
    const record = await this.#find(id);
    if (record !== undefined) await this.#deps.logs().reader.showAt([positionOf(record)]);
    return record && this.#withoutQuote(record);
  }

  async #find(id: string): Promise<StoredRecord | undefined> {
    const { logs, addRelations } = this.#deps;
    const [record, ...edits] = await logs().findWithEdits(fromHex(id) ?? new Uint8Array(0));
    addRelations(edits);
    if (record !== undefined) await this.#showOffer(record);
    return record;
  }

  /** [FILE-26] A file has an entry only in memory, and a settled offer is not there until somebody needs it. */
  async #showOffer(record: StoredRecord): Promise<void> {
    const isUnread = record.header.kind === 'file' && record.wire.body && !this.#shown(record);
    if (isUnread) await this.#deps.logs().reader.showAt([positionOf(record)]);
  }

  #shown({ logKey, header }: StoredRecord): Entry | undefined {
    return this.#deps.find(entryId(logKey, header.seq));
  }

  #withoutQuote(record: StoredRecord): Entry | undefined {
    return this.#shown(record) ?? this.#deps.entryOf(record, () => ({}));
  }

  /**
   * Undefined for a file or whisper, which have entries only in memory. `known` has messages by their record ids (hex), which
   * need not be read to be quoted.
   */
  async of(record: StoredRecord, known?: ReadonlyMap<string, Entry>): Promise<Entry | undefined> {
    let answers: string | undefined;
    const entry = this.#deps.entryOf(record, (id) => {
      const quoted = known?.get(id);
      if (quoted !== undefined) return quoteOf(quoted);
      answers = id;
      return {};
    });
    const original = answers && (await this.#find(answers));
    const answered = original && this.#withoutQuote(original);
    return answered ? this.#deps.entryOf(record, () => quoteOf(answered)) : entry;
  }
}
