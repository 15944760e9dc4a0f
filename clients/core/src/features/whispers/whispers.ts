// Turns the whispers that this person can read into timeline entries, and reports where the person's own whispers have
// been delivered.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Bytes } from '@rockpool/protocol';
import { toHex } from '@rockpool/protocol';
import type { WhisperContent } from '@rockpool/protocol/conversation';
import type { Log } from '../../base/log.ts';
import { logOf } from '../../base/log.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import type { PrivateMessages } from '../../pool/entries/private-messages.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { PoolPlugin } from '../../pool/pool-plugin.ts';
import type { Position, StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import type { RecordReader } from '../../records/readers.ts';
import type { Id } from '../../view/entries.ts';
import type { whispers } from './api.ts';
import { PersonWrappedKeys } from './person-wrapped-keys.ts';
import { WhisperKeys } from './whisper-keys.ts';
import { canDecrypt, wasKnownToWriter } from './whisper-readers.ts';
import { WrappedKeyWriter, writeEncrypted } from './wrapped-key-writer.ts';

export function start(): DevicePluginOf<typeof whispers, OpenPool> {
  return { pool: (openPool) => new Whispers(openPool) };
}

class Whispers implements PoolPlugin, PrivateMessages, RecordReader {
  readonly readers = [this];
  readonly privateMessages = this;
  readonly #decryptions = new SerialQueue();
  readonly #openPool: OpenPool;
  readonly #keys: WhisperKeys;
  readonly #wrappedKeys: WrappedKeyWriter;
  readonly #log: Log;
  /** Keeps the whispers and wrapped keys that are being decrypted. The map's keys are entry ids. */
  readonly #opening = new Map<string, StoredRecord>();
  readonly #personWrappedKeys: PersonWrappedKeys;
  readonly #personWrites = new SerialQueue();
  readonly #writes = new SerialQueue();

  constructor(openPool: OpenPool) {
    this.#openPool = openPool;
    this.#keys = new WhisperKeys(openPool);
    this.#personWrappedKeys = new PersonWrappedKeys(openPool, this.#keys);
    this.#wrappedKeys = new WrappedKeyWriter(openPool, this.#keys);
    this.#log = logOf(openPool.deps.platform, 'whispers');
    openPool.events.on('membersChanged', () => this.#onMembersChanged());
    openPool.events.on('caughtUp', () => this.#onCaughtUp());
    openPool.events.on('valuesChanged', () => this.#onValuesChanged());
  }

  hasWork(): boolean {
    return this.#wrappedKeys.isPending;
  }

  get opened(): Promise<void> {
    return this.#decryptions.settled();
  }

  #onMembersChanged(): void {
    this.#wrappedKeys.checkSoon();
    for (const wrappedKey of this.#personWrappedKeys.takeUnopened()) this.add(wrappedKey, false);
  }

  #onCaughtUp(): void {
    const write = async () => {
      await this.#openPool.allEntries();
      await this.opened;
      await this.#personWrappedKeys.writeDue();
    };
    this.#log.spawn(
      this.#personWrites.run(write),
      "A whisper was not sealed to its recipient's key.",
    );
  }

  /** Another device of the person may have shared keys. */
  #onValuesChanged(): void {
    const { logs, onReadFailed } = this.#openPool;
    const unlocked = this.#keys.takeUnlocked();
    if (unlocked.length > 0) logs.reader.showAt(unlocked).catch(onReadFailed);
  }

  /** Writes are queued to keep whispers in order, because each first fetches a chain, which may take any time. */
  write(...whisper: Parameters<PrivateMessages['write']>): Promise<Id | undefined> {
    return this.#writes.run(() => this.#write(...whisper));
  }

  async #write(
    ...[to, content, rowsOf]: Parameters<PrivateMessages['write']>
  ): Promise<Id | undefined> {
    const { chains, session } = this.#openPool.deps;
    // The recipient's chain is refreshed, because nodes report a member's new and removed devices only to devices that
    // are online at that moment.
    if (session.online) await chains.refreshUser(to);
    const encrypted = await this.#keys.keyRecord(to, content);
    if (encrypted === undefined) return undefined;
    const id = await writeEncrypted(this.#openPool, 'whisper', encrypted, rowsOf);
    this.#onCaughtUp();
    return id;
  }

  add(record: StoredRecord, isNew: boolean): void {
    const { kind, seq } = record.header;
    if (kind !== 'whisper' && kind !== 'grant' && kind !== 'personGrant') return;
    const id = entryId(record.logKey, seq);
    if (this.#opening.has(id) || (!isNew && this.#openPool.entries.isShown(record))) return;
    if (kind !== 'personGrant') this.#keys.add(record);
    this.#opening.set(id, record);
    this.#decryptions.push(() =>
      kind === 'whisper' ? this.#show(id, record, isNew) : this.#useWrappedKey(id, record, isNew),
    );
  }

  cut(logKey: string, length: number): void {
    for (const id of this.#opening.keys()) {
      const [key, seq] = positionOfEntry(id);
      if (key === logKey && seq >= length) this.#opening.delete(id);
    }
  }

  onRemoved(id: Id): void {
    this.#opening.delete(id);
    this.#keys.readers.remove(positionOfEntry(id));
  }

  async #show(id: string, record: StoredRecord, isNew: boolean): Promise<void> {
    const content = await this.#open(record).catch(
      this.#log.warning('A whisper was not opened. That is tried again at the next start.'),
    );
    if (this.#opening.get(id) !== record) return;
    this.#opening.delete(id);
    if (content === undefined) return;
    const isLate = this.#keys.takeOpenedLate(record);
    if (this.#openPool.entries.addPrivate(record, content, isNew || isLate))
      this.#wrappedKeys.checkSoon();
  }

  async #open(record: StoredRecord): Promise<WhisperContent | 'newer' | 'deleted' | undefined> {
    if (record.wire.body !== undefined) return this.#keys.open(record);
    return (await this.#keys.wasOpened(record)) ? 'deleted' : undefined;
  }

  async #useWrappedKey(id: string, wrappedKey: StoredRecord, isNew: boolean): Promise<void> {
    const openPool = this.#openPool;
    const opening =
      wrappedKey.header.kind === 'grant'
        ? this.#keys.unwrapKeys(wrappedKey)
        : this.#personWrappedKeys.open(wrappedKey);
    const unlocked = await opening
      .then((positions) => (positions.length > 0 ? openPool.logs.reader.readAt(positions) : []))
      .catch(this.#log.warning('A grant was not read. That is tried again at the next start.'));
    this.#opening.delete(id);
    for (const record of unlocked ?? []) {
      const unlockedId = entryId(record.logKey, record.header.seq);
      this.#opening.set(unlockedId, record);
      await this.#show(unlockedId, record, isNew);
    }
    openPool.entries.copies.recountPrivate();
    openPool.changed();
  }

  async contentOf(record: StoredRecord): Promise<WhisperContent | undefined> {
    const content = await this.#keys.open(record);
    return content === 'newer' ? undefined : content;
  }

  keyOf(position: Position): Bytes | undefined {
    return this.#keys.readers.keyOf(position);
  }

  endOf(logKey: string): number {
    return this.#keys.endOf(logKey);
  }

  /** Another device may have received a wrapped key, and so may be able to read more whispers. */
  onStored(): void {
    if (this.#keys.readers.hasWrappedKeys) this.#openPool.entries.copies.recountPrivate();
  }

  /**
   * [CON-8] Counts only the devices of the recipient (hex) that can read the whisper. All devices store a whisper, but
   * its author wants to know whether the recipient can read it.
   */
  copiesOf(position: Position, to: string): number {
    const { deps, authors, members, peers, entries } = this.#openPool;
    const { holders } = entries;
    const deviceInUse = (device: string) => members.deviceInUse(device, deps.session.nowMs());
    const keyRecords = this.#keys.readers
      .keyRecordsOf(position)
      .map((it) => (it.isOf030 ? { ...it, sureSeq: it.seq } : it));
    const holding = holders.devicesWith(...position).filter((it) => authors.userOf(it) === to);
    // A former member's chain can be found only through one of the member's devices.
    const former = members.device(holding[0] ?? '')?.user;
    const chain = authors.chainOf(to) ?? (former && deps.chains.user(former));
    if (chain === undefined) return 0;
    const readers = holding.filter((device) =>
      keyRecords.some(
        (keyRecord) =>
          canDecrypt(chain, device, keyRecord) && holders.has(device, ...keyRecord.position),
      ),
    );
    // When a third device reports the delivery, it does not say which of the recipient's devices got the whisper. Such
    // a report therefore counts only if all of the recipient's devices can decrypt the whisper.
    const devices = newestState(chain).devices.map(({ id }) => toHex(id));
    const inUse = devices.filter((device) => deviceInUse(device) === device);
    const isOnAny = keyRecords.some(
      (keyRecord) =>
        peers.isDelivered(to, keyRecord.position) &&
        inUse.every((it) => wasKnownToWriter(chain, it, keyRecord)),
    );
    const count = new Set(readers.flatMap((device) => holders.counted(device) ?? [])).size;
    return Math.max(
      count,
      Number(readers.length > 0 || (isOnAny && peers.isDelivered(to, position))),
    );
  }
}
