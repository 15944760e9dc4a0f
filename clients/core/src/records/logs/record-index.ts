// Maintains the index rows that find records of one pool's first or second logs without reading the logs: by id, by the
// message that a record is about, and by a tag that says what the record is needed for. The rows are written in the
// batch of their record. Callers must check the record that a row points to, because the record may have changed.

import {
  array,
  type Bytes,
  decodeCbor,
  decodeRecordBody,
  encodeCbor,
  map,
  toHex,
  uint,
  vectorEntrySchema,
} from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import type { StorePort } from '../../base/ports.ts';
import { type LogKeys, positionIn } from '../../base/store/row-keys.ts';
import type { Row } from '../../base/store/row-writer.ts';
import { logKeyOf, type Position, positionOf, type StoredRecord } from './device-log.ts';
import { isPartOfMessage, messageOf, monthOf } from './expiring-relations.ts';
import { KINDS_VERSION } from './second-body.ts';

/**
 * A tag marks records that must be found however old they are. `board` records are read when the whiteboard is opened,
 * `poll` records when events are listed, `settled` records when all files are needed, and the others at each start.
 * - `state`: the record has a name, a picture, a rule, a pin or a push subscription, or changes how other records are
 * read.
 * - `file`: the record offers a file or a bundle, is a whisper, or has wrapped keys for whispers.
 * - `settled`: [FILE-26] replaces `file` for an old offer for which nothing remains to be done.
 * - `root-HEX`: accompanies `settled`, so that the offers of one file are found without reading the other offers.
 * - `hasSettled`: is set at seq 0 of a log in which offers were settled, so that a start need not list those offers.
 * - `open`: the record's body is missing, or the record is a retraction that may not have been carried out.
 */
export type Tag =
  | 'state'
  | 'file'
  | 'settled'
  | 'hasSettled'
  | 'open'
  | 'board'
  | 'poll'
  | `root-${string}`;

export interface FileOfferPosition {
  readonly position: Position;
  readonly root: Bytes;
}

/** A short prefix of a file's root hash suffices for the tag, because a collision only costs reading one more offer. */
const ROOT_BYTES_TAGGED = 4;

export function tagOfRoot(root: Bytes): Tag {
  return `root-${toHex(root.subarray(0, ROOT_BYTES_TAGGED))}`;
}

/** These numbers must be raised when the tag of an existing kind changes, so that the index is built again. */
const VERSIONS = { first: 7, second: 9 + KINDS_VERSION } as const;
const SECOND_VERSION_OF_020 = 7;
/** The value is 9 plus the KINDS_VERSION of release 0.3.0. */
const SECOND_VERSION_OF_030 = 26_581_013;
const lengthSchema = map({ v: uint(), length: uint() });
const TAG_ROW = encodeCbor({ v: 1 });
const ROW_BYTES_MAX = 128;
const firstReleaseNamesSchema = array(vectorEntrySchema, 2_000);
const FIRST_RELEASE_NAMES_BYTES_MAX = 256 * 1024;

export function tagOf({ header, wire }: StoredRecord): Tag | undefined {
  if (wire.body === undefined) return 'open';
  const { tag, isState } = kindPropertiesOf(header);
  return tag ?? (isState && 'state');
}

/**
 * Resolves with true if no release after 0.3.0 has opened a pool in this store. Later releases write a record in each
 * pool, and so leave an index row with a newer version.
 */
export async function isStoreBefore040(store: StorePort): Promise<boolean> {
  const isNewer = (await store.list('indexed2/')).some(([, row]) => {
    const decoded = decodeCbor(row, lengthSchema, ROW_BYTES_MAX);
    return !decoded.ok || ![SECOND_VERSION_OF_020, SECOND_VERSION_OF_030].includes(decoded.value.v);
  });
  return !isNewer && (await store.list('log/')).length > 0;
}

export class RecordIndex {
  /** True if release 0.3.0 wrote the index. The flag lasts only until the pool closes, because the index is then rebuilt. */
  wasOf030 = false;
  /**
   * For each log key, the number of records at the log's start that are in the index. Release 0.1.0 stored records
   * without indexing them.
   */
  readonly lengths = new Map<string, number>();
  readonly #store: StorePort;
  readonly #keys: LogKeys;
  readonly #version: number;

  constructor(store: StorePort, keys: LogKeys, which: keyof typeof VERSIONS) {
    this.#version = VERSIONS[which];
    this.#store = store;
    this.#keys = keys;
  }

  async load(): Promise<void> {
    const { indexed } = this.#keys;
    for (const [key, row] of await this.#store.list(indexed)) {
      const decoded = decodeCbor(row, lengthSchema, ROW_BYTES_MAX);
      if (!decoded.ok) continue;
      const { v, length } = decoded.value;
      if (v === this.#version) this.lengths.set(key.slice(indexed.length), length);
      this.wasOf030 ||= v === SECOND_VERSION_OF_030;
    }
  }

  lengthRow(logKey: string, length: number): Row {
    return [this.#keys.indexed + logKey, encodeCbor({ v: this.#version, length })];
  }

  /** Returns the rows that add a record to the index. */
  rowsOf(record: StoredRecord): readonly Row[] {
    const { id, header } = record;
    const position = encodeCbor([header.device, header.incarnation, header.seq]);
    const rows: Row[] = [[this.#keys.byId(id), position]];
    const message = messageOf(record);
    if (message !== undefined)
      rows.push([this.#keys.relationTo(message, id, monthOf(record)), position]);
    if (message !== undefined && isPartOfMessage(header.kind))
      rows.push([this.#keys.byId(message, id), position]);
    const tag = tagOf(record);
    if (tag !== undefined) rows.push([this.#keys.tag(tag, ...positionOf(record)), TAG_ROW]);
    return rows;
  }

  removalOf(record: StoredRecord): readonly Row[] {
    const rows = this.rowsOf(record).map(([key]): Row => [key, undefined]);
    return [...rows, ...this.removalOfSettled(record)];
  }

  removalOfSettled(record: StoredRecord): readonly Row[] {
    const { header, wire } = record;
    if (header.kind !== 'file') return [];
    const body = wire.body && decodeRecordBody('file', wire.body);
    const tags: Tag[] = body?.ok ? ['settled', tagOfRoot(body.value.root)] : ['settled'];
    return tags.map((tag) => this.removalOfTag(tag, positionOf(record)));
  }

  /** Returns the rows that replace an offer's tag `file` with `settled`, or the other way round. */
  settling(
    { position: [logKey, seq], root }: FileOfferPosition,
    isSettled: boolean,
  ): readonly Row[] {
    const rows: Row[] = [
      [this.#keys.tag('file', logKey, seq), isSettled ? undefined : TAG_ROW],
      [this.#keys.tag('settled', logKey, seq), isSettled ? TAG_ROW : undefined],
      [this.#keys.tag(tagOfRoot(root), logKey, seq), isSettled ? TAG_ROW : undefined],
    ];
    return isSettled ? [...rows, [this.#keys.tag('hasSettled', logKey, 0), TAG_ROW]] : rows;
  }

  removalOfTag(tag: Tag, position: Position): Row {
    return [this.#keys.tag(tag, ...position), undefined];
  }

  async isTagged(tag: Tag, position: Position): Promise<boolean> {
    return (await this.#store.get(this.#keys.tag(tag, ...position))) !== undefined;
  }

  async tagged(tag: Tag): Promise<readonly Position[]> {
    return (await this.#store.list(this.#keys.tags(tag))).map(([key]) => positionIn(key));
  }

  /** Returns the seqs with a tag in one log, among the thousand seqs that begin at `from`, which must be a multiple of 1000. */
  async taggedFrom(tag: Tag, logKey: string, from: number): Promise<ReadonlySet<number>> {
    const rows = await this.#store.list(this.#keys.tag(tag, logKey, from).slice(0, -3));
    return new Set(rows.map(([key]) => positionIn(key)[1]));
  }

  /** Returns the positions of the record with this id, and of its edits and previews. */
  find(id: Bytes): Promise<readonly Position[]> {
    return this.#positionsAt(this.#keys.byId(id));
  }

  /**
   * Returns the positions of the relations that expire with the message with this id: the relations without a date,
   * those of one month, or `all`.
   */
  relationsTo(id: Bytes, month?: string): Promise<readonly Position[]> {
    return this.#positionsAt(
      month === 'all' ? this.#keys.relationsTo(id) : this.#keys.relationTo(id, undefined, month),
    );
  }

  async #positionsAt(prefix: string): Promise<readonly Position[]> {
    return (await this.#store.list(prefix)).flatMap(([, row]): Position[] => {
      const decoded = decodeCbor(row, vectorEntrySchema, ROW_BYTES_MAX);
      return decoded.ok ? [[logKeyOf(decoded.value[0], decoded.value[1]), decoded.value[2]]] : [];
    });
  }

  /**
   * Reads the list in which release 0.1.0, which had no index, stored the positions of the current name records. The
   * list is used until the index is complete.
   */
  async firstReleaseNames(): Promise<readonly Position[]> {
    const row = await this.#store.get(this.#keys.names);
    const decoded = row && decodeCbor(row, firstReleaseNamesSchema, FIRST_RELEASE_NAMES_BYTES_MAX);
    if (!decoded?.ok) return [];
    return decoded.value.map(([device, incarnation, seq]) => [logKeyOf(device, incarnation), seq]);
  }
}
