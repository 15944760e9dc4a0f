// Derives the names of a pool and of its people from the records that set them. Those records arrive in any order, and
// more than once.

import { type Bytes, decodeRecordBody, equalBytes, toHex } from '@rockpool/protocol';
import { positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf } from '../../records/timeline.ts';
import type { ShownChange } from '../entries/setting-lines.ts';
import { People } from './people.ts';
import { type Rename, Renames } from './renames.ts';

export interface PoolNamesDeps {
  /** Returns the member (hex id) who owns the device. */
  userOf(device: Bytes): string | undefined;
  isMember(user: string): boolean;
  /** Called when the current name of a user (hex id) has changed. */
  onRenamed(user: string): void;
  /**
   * Adds the timeline entry for a change of name. Removes that entry if the name is the user's first, or equals the
   * previous name.
   */
  show(rename: Rename): void;
}

export class PoolNames {
  readonly people = new People((user) => this.#deps.isMember(user));
  readonly #deps: PoolNamesDeps;
  readonly #renames = new Renames();
  /** The records that set a name, by record id in hex. */
  readonly #records = new Map<string, StoredRecord>();
  /**
   * Maps the id of a record with a shortened name to the full name. A long name does not fit into that record, so a
   * second record carries it in full.
   */
  readonly #fullNames = new Map<string, { readonly device: Bytes; readonly name: string }>();
  #poolNaming: ShownChange | undefined;

  constructor(deps: PoolNamesDeps) {
    this.#deps = deps;
  }

  /** Returns the change in the newest `pool` record, which names the pool. */
  get poolNaming(): ShownChange | undefined {
    return this.#poolNaming;
  }

  add(record: StoredRecord, wasStored = false): void {
    const { header, wire } = record;
    this.#addFullName(record, wasStored);
    this.#addAlias(record);
    if (wire.body === undefined || !isName(record)) return;
    const user = this.#deps.userOf(header.device);
    if (user === undefined || this.#records.has(toHex(record.id))) return;
    this.#records.set(toHex(record.id), record);
    const key = keyOf(record);
    if (header.kind === 'pool') {
      const body = decodeRecordBody('pool', wire.body);
      const isOld = this.#poolNaming !== undefined && compareKeys(key, this.#poolNaming.key) < 0;
      if (!body.ok || isOld) return;
      const setting = { key: 'name', value: this.#inFull(record, body.value.name) } as const;
      const place = { key, position: positionOf(record), poolSeq: header.poolSeq };
      this.#poolNaming = { ...place, setting, author: user, wasStored };
      return;
    }
    const body = decodeRecordBody('profile', wire.body);
    if (!body.ok) return;
    const name = this.#inFull(record, body.value.name);
    if (this.people.setTag(user, key, { ...body.value, name })) this.#onRenamed(user);
    const id = entryId(record.logKey, header.seq);
    for (const rename of this.#renames.add({ id, user, key, name })) this.#deps.show(rename);
  }

  /** Forgets a record. The current names stay until newer records replace them. */
  remove(record: StoredRecord): void {
    const id = entryId(record.logKey, record.header.seq);
    if (record.header.kind === 'alias') this.#removeAliases((other) => other === id);
    if (!isName(record)) return;
    const stored = this.#records.get(toHex(record.id));
    const user = this.#deps.userOf(record.header.device);
    this.#records.delete(toHex(record.id));
    if (stored === undefined || user === undefined) return;
    for (const rename of this.#renames.remove(user, keyOf(stored))) this.#deps.show(rename);
  }

  /** Removes the records of a log from seq `length` on. */
  cut(logKey: string, length: number): void {
    for (const record of this.#records.values()) {
      if (record.logKey === logKey && record.header.seq >= length) this.remove(record);
    }
    this.#removeAliases(
      (id) => positionOfEntry(id)[0] === logKey && positionOfEntry(id)[1] >= length,
    );
  }

  /** Must be called when these users (hex ids) may have joined or left. */
  onMembersChanged(users: readonly string[]): void {
    for (const user of users)
      for (const it of this.people.onMemberChanged(user)) this.#deps.onRenamed(it);
  }

  #addAlias(record: StoredRecord): void {
    const { logKey, header } = record;
    const body = header.kind === 'alias' ? secondBodyOf(record) : undefined;
    const user = body && this.#deps.userOf(header.device);
    if (body?.kind !== 'alias' || user === undefined) return;
    const alias = { id: entryId(logKey, header.seq), user, key: keyOf(record), name: body.name };
    if (this.people.aliases.add(alias)) this.#onRenamed(user);
  }

  #removeAliases(isRemoved: (entryId: string) => boolean): void {
    for (const user of this.people.aliases.remove(isRemoved)) this.#onRenamed(user);
  }

  #onRenamed(user: string): void {
    const { people } = this;
    for (const it of [user, ...people.onRenamed(user)]) this.#deps.onRenamed(it);
    for (const it of people.aliases.renames(user, people.usual(user).name)) this.#deps.show(it);
  }

  #addFullName(record: StoredRecord, wasStored: boolean): void {
    const body = record.header.kind === 'name' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'name' || this.#fullNames.has(toHex(body.of))) return;
    this.#fullNames.set(toHex(body.of), { device: record.header.device, name: body.name });
    const shortened = this.#records.get(toHex(body.of));
    if (shortened === undefined) return;
    this.remove(shortened);
    this.add(shortened, wasStored);
  }

  /** Returns the full name if the device that wrote the short name has also written a full name, and the short name otherwise. */
  #inFull({ id, header }: StoredRecord, short: string): string {
    const full = this.#fullNames.get(toHex(id));
    return full !== undefined && equalBytes(full.device, header.device) ? full.name : short;
  }
}

function isName({ header: { flags, kind } }: StoredRecord): boolean {
  return flags === undefined && (kind === 'profile' || kind === 'pool');
}

/** Returns the device's id (hex) and the name that the device gives itself in this record, if the record is of that kind. */
export function deviceNameIn(
  record: StoredRecord,
): readonly [device: string, name: string] | undefined {
  const body = record.header.kind === 'device' ? secondBodyOf(record) : undefined;
  return body?.kind === 'device' ? [toHex(record.header.device), body.name] : undefined;
}
