// The names of a pool and of its people, from the records that set them. Those come in any order, and more than once.

import { type Bytes, decodeRecordBody, equalBytes, toHex } from '@rockpool/protocol';
import { positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, recordPlace } from '../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf } from '../../records/timeline.ts';
import type { ToldChange } from '../entries/setting-lines.ts';
import { People } from './people.ts';
import { type Rename, Renames } from './renames.ts';

export interface PoolNamesDeps {
  /** The member (hex) who owns the device. */
  userOf(device: Bytes): string | undefined;
  isMember(user: string): boolean;
  /** A user's (hex) current name has changed. */
  onRenamed(user: string): void;
  /** Adds the entry for a change of name. Removes that entry if the name is the first, or equals the one before. */
  show(rename: Rename): void;
}

export class PoolNames {
  readonly people = new People((user) => this.#deps.isMember(user));
  readonly #deps: PoolNamesDeps;
  readonly #renames = new Renames();
  /** By id (hex). */
  readonly #records = new Map<string, StoredRecord>();
  /** By the id of the record that has the shortened name. */
  readonly #fullNames = new Map<string, { readonly device: Bytes; readonly name: string }>();
  #pool: ToldChange | undefined;

  constructor(deps: PoolNamesDeps) {
    this.#deps = deps;
  }

  /** The newest `pool` record. */
  get poolNaming(): ToldChange | undefined {
    return this.#pool;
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
      const isOld = this.#pool !== undefined && compareKeys(key, this.#pool.key) < 0;
      if (!body.ok || isOld) return;
      const setting = { key: 'name', value: this.#inFull(record, body.value.name) } as const;
      const place = { key, position: positionOf(record), poolSeq: header.poolSeq };
      this.#pool = { ...place, setting, author: user, wasStored };
      return;
    }
    const body = decodeRecordBody('profile', wire.body);
    if (!body.ok) return;
    const name = this.#inFull(record, body.value.name);
    if (this.people.setTag(user, key, { ...body.value, name })) this.#onRenamed(user);
    const id = entryId(record.logKey, header.seq);
    for (const rename of this.#renames.add({ id, user, key, name })) this.#deps.show(rename);
  }

  /** The current names stay until newer records replace them. */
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
    this.#removeAliases((id) => recordPlace(id)[0] === logKey && recordPlace(id)[1] >= length);
  }

  /** These users (hex) may have joined or left. */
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

  /** The full name, if the device that wrote the short one has written it. */
  #inFull({ id, header }: StoredRecord, short: string): string {
    const full = this.#fullNames.get(toHex(id));
    return full !== undefined && equalBytes(full.device, header.device) ? full.name : short;
  }
}

function isName({ header: { flags, kind } }: StoredRecord): boolean {
  return flags === undefined && (kind === 'profile' || kind === 'pool');
}

/** The name that a device (hex) gives itself with this record. */
export function deviceNameIn(
  record: StoredRecord,
): readonly [device: string, name: string] | undefined {
  const body = record.header.kind === 'device' ? secondBodyOf(record) : undefined;
  return body?.kind === 'device' ? [toHex(record.header.device), body.name] : undefined;
}
