// Reads single messages of any age with their aggregations, without keeping the messages in memory.

import { fromHex, toHex } from '@rockpool/protocol';
import { positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import type { Entry, Quote } from '../../view/entries.ts';
import { quoteOf } from './aggregate-entry.ts';

export interface StoredMessagesDeps {
  logs(): PoolLogs;
  /** Returns the entry if it is in memory. */
  find(entryId: string): Entry | undefined;
  /**
   * Builds the entry of a record that is neither a file nor a whisper. `quote` is called with the id (hex) of the
   * record that the message answers.
   */
  entryOf(record: StoredRecord, quote: (id: string) => Quote): Entry | undefined;
  idsWithUnreadRelations(entryId: string): readonly string[];
  addRelations(records: readonly StoredRecord[]): void;
}

export class StoredMessages {
  readonly #deps: StoredMessagesDeps;

  constructor(deps: StoredMessagesDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the messages that exist, in any order. `readRelations` must load the relations about the given record ids
   * (hex) into memory.
   */
  async at(
    entryIds: readonly string[],
    readRelations: (ids: readonly string[]) => Promise<void>,
  ): Promise<readonly Entry[]> {
    const { find, logs, idsWithUnreadRelations } = this.#deps;
    const before = entryIds.flatMap((id) => find(id) ?? []);
    const others = entryIds.filter((id) => find(id) === undefined).map(positionOfEntry);
    const records = await logs().reader.readAt(others);
    await readRelations([
      ...before.flatMap(({ id }) => idsWithUnreadRelations(id)),
      ...records.flatMap((record) => [toHex(record.id), logs().formerId(record) ?? []].flat()),
    ]);
    const shown = before.map((entry) => find(entry.id) ?? entry);
    for (const record of records) await this.#loadFileMessage(record);
    const read = await Promise.all(
      records.map((it) => (it.header.kind === 'file' ? this.#shown(it) : this.of(it))),
    );
    return [...shown, ...read.flatMap((entry) => entry ?? [])];
  }

  /**
   * Resolves with the message that has this record id (hex), including its edits. The message may lack its other
   * relations, of which there can be many.
   */
  async withId(id: string): Promise<Entry | undefined> {
    const record = await this.#find(id);
    return record && (this.#shown(record) ?? this.of(record));
  }

  /** Works like `withId`, but reads all relations of the message first. */
  async withRelations(id: string): Promise<Entry | undefined> {
    await this.readRelations([id]);
    return this.withId(id);
  }

  /** Loads the relations about these record ids (hex) into memory. */
  readonly readRelations = async (ids: readonly string[]): Promise<void> => {
    const { logs, addRelations } = this.#deps;
    for (const id of ids)
      addRelations(await logs().messages.relationsTo(fromHex(id) ?? new Uint8Array(0)));
  };

  /** Loads the message and all its relations into memory. The message stays in memory if an aggregator keeps it. */
  async show(id: string): Promise<Entry | undefined> {
    await this.readRelations([id]);
    const record = await this.#find(id);
    if (record !== undefined) await this.#deps.logs().reader.showAt([positionOf(record)]);
    return record && this.#withoutQuote(record);
  }

  async #find(id: string): Promise<StoredRecord | undefined> {
    const { logs, addRelations } = this.#deps;
    const [record, ...edits] = await logs().messages.withEdits(fromHex(id) ?? new Uint8Array(0));
    addRelations(edits);
    if (record !== undefined) await this.#loadFileMessage(record);
    return record;
  }

  /**
   * [FILE-26] Loads a file message into the timeline, because its entry cannot be built anywhere else. Old file
   * messages are skipped at startup, so it may not be there yet.
   */
  async #loadFileMessage(record: StoredRecord): Promise<void> {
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
   * Builds a record's entry. Resolves with undefined for a file or a whisper, whose entries only the timeline has.
   * `known` has already loaded messages by record id (hex), so that quoting them needs no read from the store.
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
