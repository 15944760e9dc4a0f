// One open pool on this device: its log and synchronization, its people, and its entries.

import {
  equalRefs,
  type Head,
  type RecordBodies,
  type Ref,
  type SecondBodies,
  type SecondKind,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import { headOf, newestState } from '../chains/held-chain.ts';
import type { Entry } from '../entry-view.ts';
import type { MeshDevice } from '../mesh/mesh-host.ts';
import type { HeldRecord } from '../messages/device-log.ts';
import type { RecordsResult } from '../messages/pool-log-host.ts';
import type { PoolLogs } from '../messages/pool-logs.ts';
import type { PoolValues } from '../sharing/pool-values.ts';
import type { Account } from '../store/account.ts';
import type { PoolView } from '../view.ts';
import type { DeviceNames } from './device-names.ts';
import { entryId, recordPlace } from './entry-id.ts';
import { IgnoredPeople } from './ignored-people.ts';
import { KnownLengths } from './known-lengths.ts';
import { type Member, Members } from './members.ts';
import type { People } from './people.ts';
import { Pictures } from './pictures.ts';
import { PoolAlarm } from './pool-alarm.ts';
import { PoolEntries } from './pool-entries.ts';
import type { PoolFiles } from './pool-files.ts';
import type { PoolRoomHost } from './pool-room-host.ts';
import { Recipients } from './recipients.ts';
import { ReleasedReaders } from './released-readers.ts';
import { openLogs } from './room-logs.ts';
import { RoomPeers } from './room-peers.ts';
import { RoomView } from './room-view.ts';
import { StoredHistory } from './stored-history.ts';
import { UnreadCount } from './unread-count.ts';

type Host = PoolRoomHost & { readonly rooms: ReadonlyMap<string, PoolRoom> };

export class PoolRoom {
  readonly ref: Ref;
  readonly id: string;
  readonly unread: UnreadCount;
  readonly values: PoolValues;
  readonly pictures: Pictures;
  readonly peers: RoomPeers;
  readonly #known: KnownLengths;
  readonly #ignored: IgnoredPeople;
  readonly #host: Host;
  readonly #self: Account;
  readonly #log: PoolLogs;
  readonly #entries: PoolEntries;
  readonly #members: Members;
  readonly #released: ReleasedReaders;
  readonly alarm: PoolAlarm;
  #isLoading = true;
  readonly #history: StoredHistory;
  readonly #view: RoomView;

  constructor(host: Host, ref: Ref, self: Account, values: PoolValues) {
    const { platform, writer, chains } = host;
    const chain = chains.pool(ref);
    if (chain === undefined) throw new Error('the chain of this pool is not stored here');
    const members = new Members(chains, newestState(chain));
    const place = { platform, writer, pool: ref };
    const changed = () => this.#invalidate();
    const memberChanged = (user: string) => this.#view.members.memberChanged(user);
    const userOf = (device: string) => members.device(device)?.user;
    const onFailed = () => this.#onReadFailed();
    this.#host = host;
    this.#self = self;
    this.ref = ref;
    this.id = toHex(ref[1]);
    this.values = values;
    this.#members = members;
    this.#released = new ReleasedReaders(chains, ref);
    this.#ignored = new IgnoredPeople(values);
    this.unread = new UnreadCount({ ...place, values, lengths: () => messageLengths(this.#log) });
    this.#known = new KnownLengths({ ...place, logs: () => this.#log });
    this.alarm = new PoolAlarm(chains, ref, members, changed);
    this.pictures = new Pictures({ userOf, changed: memberChanged });
    this.#entries = new PoolEntries({
      ...place,
      swarm: host.swarm,
      self,
      userOf,
      deviceInUse: (device) => members.deviceInUse(device, host.session.nowMs()),
      ignored: this.#ignored,
      logs: () => this.#log,
      entriesShown: host.entriesShown,
      isRecipient: (device) => this.#isRecipient(device),
      renamed: memberChanged,
      changed,
      failed: onFailed,
    });
    const parts = {
      host,
      pool: ref,
      self,
      members,
      values,
      released: this.#released,
      entries: this.#entries,
      unread: this.unread,
      known: this.#known,
      ignored: this.#ignored,
      pictures: this.pictures,
      alarm: this.alarm,
      recipients: new Recipients(chains, members),
    };
    this.#log = openLogs({
      ...parts,
      onShortened: (log) => this.peers.sync.requestLost(log),
      onWritten: (logKey) => this.peers.sync.onWritten([logKey]),
    });
    this.peers = new RoomPeers({ ...parts, log: this.#log, changed });
    this.#history = new StoredHistory({
      logs: this.#log,
      window: this.#entries.window,
      onFailed,
      onEnd: () => {
        this.peers.sync.onOlderRead();
        changed();
      },
    });
    const { deliveries } = this.peers;
    this.#view = new RoomView({ ...parts, deliveries, history: this.#history });
  }

  #onReadFailed(): void {
    const { name = 'a pool' } = this;
    this.#host.notify('bad', `Older messages of ${name} could not be read. Reload to try again.`);
  }

  /** Resolves once the newest entries are loaded. Older ones are read afterwards. */
  async load(): Promise<void> {
    await Promise.all([this.peers.deliveries.load(), this.#known.load()]);
    await this.#entries.load();
    await this.unread.load();
    this.#entries.addChainLinks(this.#host.chains.pool(this.ref)?.links ?? [], true);
    await this.#history.load();
    this.#isLoading = false;
    this.#invalidate();
  }

  /** Stops reading and receiving, and saves all pending changes. Resolves once nothing uses the store any more. */
  async close(): Promise<void> {
    this.peers.sync.stop();
    await this.#history.stop();
    await this.#log.settled();
    this.#entries.save();
    this.peers.deliveries.save();
    this.#known.save();
    this.unread.save();
  }

  get people(): People {
    return this.#entries.people;
  }

  get deviceNames(): DeviceNames {
    return this.#entries.deviceNames;
  }

  get push(): PoolEntries['push'] {
    return this.#entries.push;
  }

  /** Whether a device (hex) has said that it stores the record of an entry. */
  isHeldBy(device: string, entry: string): boolean {
    return this.#entries.isHeldBy(device, entry);
  }

  get files(): PoolFiles {
    return this.#entries.files;
  }

  lengthsElsewhere(device: string): ReturnType<PoolEntries['lengthsElsewhere']> {
    return this.#entries.lengthsElsewhere(device);
  }

  get isMember(): boolean {
    return this.#members.has(this.#self.user);
  }

  /** Whether this is "My devices". */
  get isOwn(): boolean {
    return this.#members.isOwn;
  }

  get members(): ReadonlyMap<string, Member> {
    return this.#members.all();
  }

  get logs(): PoolLogs {
    return this.#log;
  }

  get head(): Head {
    return headOf(this.#members.state);
  }

  /** The newest link of the pool's chain that a device of this level can verify. */
  headFor(level: 1 | 2): Head {
    return level === 1 ? this.#released.head() : this.head;
  }

  get isSendingPaused(): boolean {
    return this.alarm.current()?.level === 'stop';
  }

  get name(): string | undefined {
    return this.#entries.poolName;
  }

  /** This person's files are for the devices of others or, if nobody else is in the pool, for the person's own. */
  #isRecipient(device: string): boolean {
    const owner = this.#members.device(device)?.user;
    if (owner === undefined) return false;
    return this.#members.all().size === 1 || !equalRefs(owner, this.#self.user);
  }

  /** An unexpired device of a member, by its id in hex. */
  device(device: string): MeshDevice | undefined {
    return this.#members.activeDevice(device, this.#host.session.nowMs());
  }

  /** Handles a pool chain that grew or forked. */
  chainChanged(): void {
    const chain = this.#host.chains.pool(this.ref);
    if (chain === undefined) return;
    const members = this.#members.poolChanged(newestState(chain));
    this.#entries.addChainLinks(chain.links, this.#isLoading);
    this.#membersChanged(members);
    void this.#log.chainChanged().catch(() => {});
  }

  /** Handles a user's chain that grew or forked. */
  userChanged(user: Ref): void {
    if (equalRefs(user, this.ref)) this.chainChanged();
    else if (this.#members.userChanged(user)) this.#membersChanged([toHex(user[1])]);
  }

  /** Reads all members again, because chains may have grown while the pool was being loaded. */
  readMembers(): void {
    this.chainChanged();
    const all = this.#members.all();
    for (const { entry } of all.values()) this.#members.userChanged(entry.user);
    this.#membersChanged([...all.keys()]);
  }

  #membersChanged(members: readonly string[]): void {
    for (const member of members) this.#view.members.memberChanged(member);
    const devices = members.flatMap((id) => [
      ...(this.#members.all().get(id)?.devices.keys() ?? []),
    ]);
    this.#host.mesh.updateConnections(this.ref, devices);
    this.#invalidate();
  }

  /** Writes a record and returns the id of its entry. */
  async write<K extends 'text' | 'file' | 'profile' | 'pool'>(
    kind: K,
    body: RecordBodies[K],
  ): Promise<string> {
    const room = await this.#current();
    const { logKey, header } = await room.#log.write(kind, body);
    room.peers.sync.onWritten([logKey]);
    room.peers.markTraffic();
    return entryId(logKey, header.seq);
  }

  /** Writes a record that only devices of level 2 receive. */
  async writeSecond<K extends SecondKind>(
    kind: K,
    body: SecondBodies[K],
    flags?: number,
  ): Promise<void> {
    const room = await this.#current();
    const { logKey } = await room.#log.writeSecond(kind, body, flags);
    room.peers.sync.onWritten([logKey]);
  }

  /** New keys replace all rooms. What an old one wrote after closing its logs would count nowhere. */
  async #current(): Promise<PoolRoom> {
    await this.#host.replacing;
    return this.#host.rooms.get(this.id) ?? this;
  }

  /** The record of an entry; undefined if it comes from the pool's chain. */
  async record(entry: string): Promise<HeldRecord | undefined> {
    const [logKey, seq] = recordPlace(entry);
    return (
      this.#log.early.at(logKey, seq) ?? (await this.#log.reader.read(logKey, seq, seq + 1))[0]
    );
  }

  /** Deletes the text or file offer of an entry on every device, if this person wrote it or is an owner. */
  async retract(entry: string): Promise<void> {
    const record = await this.record(entry);
    if (record === undefined) return;
    const written = await this.#log.retract(record);
    this.peers.sync.onWritten(written.map(({ logKey }) => logKey));
  }

  /** Called when this device's clock was compared with the servers'. Rewrites records that have a wrong time. */
  async onServerTime(): Promise<void> {
    for (const member of this.#members.all().keys()) this.#view.members.memberChanged(member);
    if (await this.#log.onClockSet()) this.peers.sync.onWritten(this.#log.ownKeys);
    this.#invalidate();
  }

  /** Values about this pool have changed, here or on another device of the person. */
  valuesChanged(): void {
    for (const user of this.#ignored.update()) {
      const files = this.#entries.fileEntries().filter(({ author }) => author.userId === user);
      this.files.setAutomatic(files, !this.#ignored.isBlocked(user));
    }
    this.unread.onMarksChanged();
    this.#invalidate();
  }

  showOlder(): void {
    this.#entries.window.showOlder();
  }

  entry(id: string): Entry | undefined {
    return this.#entries.find(id);
  }

  /** Resolves once all offers of files are among them. */
  async entries(): Promise<PoolEntries> {
    await this.#history.read;
    return this.#entries;
  }

  /** Adds records from an export, which count as read. */
  importRecords(records: readonly WireRecord[]): Promise<RecordsResult> {
    return this.peers.sync.import(records);
  }

  /** The entry with which this device already offers the file under this name, however old. */
  async ownOffer(fileId: string, name: string): Promise<string | undefined> {
    await this.#history.read;
    const own = toHex(this.#self.device);
    return [...this.files.entriesOf(fileId)].find((id) => {
      const entry = this.entry(id);
      return entry?.kind === 'file' && entry.deviceId === own && entry.name === name;
    });
  }

  /** Devices (hex) came online, went offline or have another path. */
  pathsChanged(devices: Iterable<string> = []): void {
    for (const device of devices) this.#view.members.deviceChanged(device);
    this.#invalidate();
  }

  view(): PoolView {
    return this.#view.current();
  }

  /** The view that listeners get. The next one does not have its late entries. */
  publishView(): PoolView {
    const view = this.view();
    this.#entries.window.onPublished();
    return view;
  }

  #invalidate(): void {
    this.#view.invalidate();
    if (!this.#isLoading) this.#host.changed();
  }
}

function messageLengths(logs: PoolLogs): readonly (readonly [logKey: string, length: number])[] {
  const first = [...logs.logs()].filter(({ key }) => !logs.isSecond(key));
  return first.map(({ key, length }) => [key, length]);
}
