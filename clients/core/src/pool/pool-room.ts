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
import { SeenWriter } from '../features/receipts/seen-writer.ts';
import { GrantWriter } from '../features/whispers/grant-writer.ts';
import type { Account } from '../identity/account.ts';
import { headOf, newestState } from '../identity/chains/held-chain.ts';
import { knows } from '../net/mesh/levels.ts';
import type { MeshDevice } from '../net/mesh/mesh-host.ts';
import type { HeldRecord } from '../records/logs/device-log.ts';
import { entryId, recordPlace } from '../records/logs/entry-id.ts';
import type { RecordsResult } from '../records/logs/pool-log-host.ts';
import type { PoolLogs } from '../records/logs/pool-logs.ts';
import type { PoolView } from '../view/client.ts';
import { DEFAULT_RULES } from '../view/default-rules.ts';
import type { Entry } from '../view/entries.ts';
import type { PoolEntries } from './entries/pool-entries.ts';
import type { PoolFiles } from './entries/pool-files.ts';
import { StoredHistory } from './entries/stored-history.ts';
import type { DeviceNames } from './members/device-names.ts';
import type { Member, Members } from './members/members.ts';
import type { People } from './members/people.ts';
import type { PoolRoomHost } from './pool-room-host.ts';
import type { PoolValues } from './pool-values.ts';
import { RemovalExchange } from './removal/removal-exchange.ts';
import type { Review } from './removal/review.ts';
import { openLogs } from './room-logs.ts';
import { createRoomParts, type RoomParts, type RoomPlace } from './room-parts.ts';
import { RoomPeers } from './room-peers.ts';
import { createReview } from './room-review.ts';
import { RoomView } from './room-view.ts';

type Host = PoolRoomHost & { readonly rooms: ReadonlyMap<string, PoolRoom> };

export class PoolRoom {
  readonly ref: Ref;
  readonly id: string;
  readonly parts: RoomParts;
  readonly unread: RoomParts['unread'];
  readonly values: PoolValues;
  readonly pictures: RoomParts['pictures'];
  readonly alarm: RoomParts['alarm'];
  readonly peers: RoomPeers;
  readonly removals: RemovalExchange;
  readonly review: Review;
  readonly #seen: SeenWriter;
  readonly #grants: GrantWriter;
  readonly #host: Host;
  readonly #log: PoolLogs;
  readonly #entries: PoolEntries;
  readonly #members: Members;
  readonly #history: StoredHistory;
  readonly #view: RoomView;
  #isLoading = true;

  constructor(host: Host, ref: Ref, self: Account, own: Pick<RoomPlace, 'values' | 'suspensions'>) {
    const { values, suspensions } = own;
    const changed = () => this.#invalidate();
    const failed = () => this.#onReadFailed();
    const parts = createRoomParts(
      { host, pool: ref, self, ...own },
      {
        changed,
        failed,
        logs: () => this.#log,
        memberChanged: (user) => this.#view.members.memberChanged(user),
        onRulesChanged: () => this.#onRulesChanged(),
        onExpired: (beforeMs) => {
          this.#entries.removeBefore(beforeMs);
          // Bodies that were refused as too old may be wanted now.
          this.peers.sync.onRulesChanged();
          this.#history.onStartChanged();
          host.forgetDeletedSoon();
        },
        isBehind: () => this.peers.sync.isBehind,
        isDelivered: (user, position) => this.peers.isDelivered(user, position),
        onWhisperOpened: () => this.#grants.checkSoon(),
        onRead: (lengths) => this.#seen.onRead(lengths),
        writeReport: (proof) => this.writeSecond('report', { v: 1, ...proof }),
      },
    );
    this.#host = host;
    this.ref = ref;
    this.id = toHex(ref[1]);
    this.parts = parts;
    this.values = values;
    this.unread = parts.unread;
    this.pictures = parts.pictures;
    this.alarm = parts.alarm;
    this.#members = parts.members;
    this.#entries = parts.entries;
    this.#log = openLogs({
      ...parts,
      onShortened: (log) => this.peers.sync.requestLost(log),
      onWritten: (logKey) => this.peers.sync.onWritten([logKey]),
      onAwaitedChanged: () => {
        this.peers.sync.onAwaitedChanged();
        changed();
      },
      offersRead: () => this.entries(),
      onEndsChanged: (isShownChanged) => this.#onEndsChanged(isShownChanged),
      failed,
    });
    const writeRuling = (body: SecondBodies['ruling']) => this.writeSecond('ruling', body);
    const review = createReview(parts, this.#log, { writeRuling, changed, failed });
    const nowMs = () => host.session.nowMs();
    this.review = review;
    this.removals = new RemovalExchange({ chains: host.chains, suspensions, pool: ref, nowMs });
    this.peers = new RoomPeers({ ...parts, log: this.#log, review, changed });
    this.#seen = new SeenWriter({
      ...parts,
      isFirstLog: (logKey) => !this.#log.isSecond(logKey),
      write: (body) => this.writeSecond('seen', body),
    });
    this.#grants = new GrantWriter({
      ...parts,
      failed,
      opened: () => this.entries(),
      isDelivered: (user, position) => this.peers.isDelivered(user, position),
      write: (body) => this.writeSecond('grant', body),
    });
    this.#history = new StoredHistory({
      logs: this.#log,
      window: this.#entries.window,
      startMs: () => parts.keeping.startMs,
      isWithholding: () => parts.keeping.isWithholding,
      onFailed: failed,
      onEnd: () => {
        this.peers.sync.onOlderRead();
        changed();
      },
    });
    const { peers } = this;
    this.#view = new RoomView({ ...parts, peers, review, history: this.#history, changed });
  }

  #onEndsChanged(isShownChanged: boolean): void {
    this.peers.sync.onEndsChanged();
    this.review.update();
    this.#host.followUpRemovalsSoon();
    if (isShownChanged) {
      this.#entries.marks.outdateAll();
      this.#host.mesh.updateConnections(this.ref);
    }
    this.#invalidate();
  }

  #onRulesChanged(): void {
    this.#entries.onRulesChanged();
    this.parts.keeping.check();
    this.peers.sync.onRulesChanged();
    this.peers.live.topics.onMembersChanged();
    this.#history.onStartChanged();
  }

  #onReadFailed(): void {
    const { name = 'a pool' } = this;
    this.#host.notify('bad', `Older messages of ${name} could not be read. Reload to try again.`);
  }

  /** Resolves once the newest entries are loaded. Older ones are read afterwards. */
  async load(): Promise<void> {
    const { known, keeping } = this.parts;
    await Promise.all([this.peers.deliveries.load(), known.load(), keeping.load()]);
    await this.#entries.load();
    await this.unread.load();
    const chain = this.#host.chains.pool(this.ref);
    if (chain !== undefined) this.#entries.addChainLinks(chain, true);
    await this.#history.load();
    keeping.start(this.entries());
    this.#isLoading = false;
    this.#invalidate();
    if (this.unread.needsMigration) this.#migrateUnread().catch(() => this.#onReadFailed());
  }

  async #migrateUnread(): Promise<void> {
    const { window } = await this.entries();
    await window.filled;
    const stored = window.timeline.items().filter(({ entry }) => entry.wasStored);
    if (!window.isClosed) this.unread.migrate(stored.map(({ entry }) => entry));
  }

  /** Stops reading and receiving, and saves all pending changes. Resolves once nothing uses the store any more. */
  async close(): Promise<void> {
    this.peers.sync.stop();
    this.peers.live.topics.stop();
    this.parts.reports.stop();
    this.#grants.stop();
    await Promise.all([this.#history.stop(), this.parts.keeping.stop(), this.review.stop()]);
    await this.#log.settled();
    await this.#entries.opened;
    this.#entries.save();
    this.peers.deliveries.save();
    this.parts.known.save();
    this.unread.save();
    this.#seen.stop();
    this.#view.stop();
  }

  /**
   * [REC-10] Ends the logs of keys that were renewed. If they were renewed before, this store is an old backup: the logs have
   * ended already, and an earlier end would keep the rest from whoever gets it first.
   */
  async closeLogs(): Promise<void> {
    if (!this.#members.isRenewedTwice(toHex(this.parts.self.device))) await this.#log.close();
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
    return this.#members.all().has(this.parts.userId);
  }

  /** Whether this person may act as an owner from this device. */
  get isOwner(): boolean {
    return this.view().role === 'owner';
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
  headFor(level: number): Head {
    return knows({ level }, 'removals') ? this.head : this.parts.released.head();
  }

  get isSendingPaused(): boolean {
    return this.alarm.current()?.level === 'stop';
  }

  get name(): string | undefined {
    return this.#entries.poolName;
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
    this.#entries.addChainLinks(chain, this.#isLoading);
    // Who may write and confirm depends on the roles.
    if (this.parts.rules.current !== DEFAULT_RULES) this.#entries.marks.outdateAll();
    this.#log.chainChanged();
    this.#membersChanged(members);
  }

  /** Handles a user's chain that grew or forked. */
  userChanged(user: Ref): void {
    if (equalRefs(user, this.ref)) this.chainChanged();
    else if (this.#members.userChanged(user)) this.#membersChanged([toHex(user[1])]);
    const devices = [...(this.members.get(toHex(user[1]))?.devices ?? [])];
    if (devices.some(([id, { ending }]) => ending?.isShutOut || this.#members.isRenewedTwice(id)))
      this.#log.onDevicesEnded();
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
    this.removals.onMembersChanged();
    this.review.update();
    this.#grants.checkSoon();
    this.parts.reports.onMembersChanged();
    this.peers.live.topics.onMembersChanged();
    this.#invalidate();
  }

  /** Writes a record and returns the id of its entry. Others get what `writeNotes` writes about it first. */
  async write<K extends 'text' | 'file' | 'profile' | 'pool'>(
    kind: K,
    body: RecordBodies[K],
    writeNotes?: (record: HeldRecord) => Promise<unknown>,
  ): Promise<string> {
    const room = await this.#current();
    const record = await room.#log.write(kind, body);
    const { logKey, header } = record;
    // The record is stored, so the person must not be asked to send it again.
    await writeNotes?.(record).catch(() => {});
    room.peers.sync.onWritten([logKey]);
    room.peers.markTraffic();
    return entryId(logKey, header.seq);
  }

  /** Writes a record that only devices of level 2 receive. Returns the id that its entry would have. */
  async writeSecond<K extends SecondKind>(
    kind: K,
    body: SecondBodies[K],
    flags?: number,
  ): Promise<string> {
    const room = await this.#current();
    const { logKey, header } = await room.#log.writeSecond(kind, body, flags);
    room.peers.sync.onWritten([logKey]);
    if (kind === 'whisper' || kind === 'grant') await room.#entries.opened;
    return entryId(logKey, header.seq);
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

  /** The entry of a record, however old, and that record. */
  async message(id: string): Promise<{ entry?: Entry | undefined; record?: HeldRecord }> {
    const record = Number.isInteger(recordPlace(id)[1]) ? await this.record(id) : undefined;
    if (record === undefined) return {};
    const entry = this.entry(id) ?? (await (await this.entries()).stored.withId(toHex(record.id)));
    return { entry, record };
  }

  /** Deletes the text or file offer of an entry on every device, if this person wrote it or is an owner. */
  async retract(entry: string): Promise<void> {
    const record = await this.record(entry);
    if (record === undefined) return;
    const written = await this.#log.retract(record);
    this.peers.sync.onWritten(written.map(({ logKey }) => logKey));
    await this.#log.settled();
    await this.#entries.opened;
  }

  /** Called when this device's clock was compared with the servers'. Rewrites records that have a wrong time. */
  async onServerTime(): Promise<void> {
    for (const member of this.#members.all().keys()) this.#view.members.memberChanged(member);
    this.parts.keeping.check();
    if (await this.#log.onClockSet()) this.peers.sync.onWritten(this.#log.ownKeys);
    this.#invalidate();
  }

  /** Values about this pool have changed, here or on another device of the person. */
  valuesChanged(): void {
    const { ignored, whispers } = this.parts;
    const unlocked = whispers.takeUnlocked();
    if (unlocked.length > 0) this.#log.reader.showAt(unlocked).catch(() => this.#onReadFailed());
    for (const user of ignored.update()) {
      const files = this.#entries.fileEntries().filter(({ author }) => author.userId === user);
      this.files.setAutomatic(files, !ignored.isBlocked(user));
    }
    this.unread.onMarksChanged();
    this.peers.live.topics.onMembersChanged();
    this.#invalidate();
  }

  entry(id: string): Entry | undefined {
    return this.#entries.find(id);
  }

  /** Resolves once all offers of files and all whispers are among them. */
  async entries(): Promise<PoolEntries> {
    await this.#history.read;
    await this.#entries.opened;
    return this.#entries;
  }

  /** Adds records from an export, which count as read. */
  importRecords(records: readonly WireRecord[]): Promise<RecordsResult> {
    return this.peers.sync.import(records);
  }

  /** The entry with which this device already offers the file under this name, however old. */
  async ownOffer(fileId: string, name: string): Promise<string | undefined> {
    await this.#history.read;
    const own = toHex(this.parts.self.device);
    return [...this.files.entriesOf(fileId)].find((id) => {
      const entry = this.entry(id);
      if (entry?.kind !== 'file' || entry.whisperTo !== undefined) return false;
      return entry.deviceId === own && entry.name === name;
    });
  }

  /** Devices (hex) came online, went offline or have another path. */
  pathsChanged(devices: Iterable<string> = []): void {
    for (const device of devices) {
      this.#view.members.deviceChanged(device);
      this.peers.onPathChanged(device);
    }
    this.#invalidate();
  }

  view(): PoolView {
    return this.#view.current();
  }

  /** The view that listeners get. The next one does not have its late entries. */
  publishView(): PoolView {
    const view = this.view();
    this.#entries.window.onPublished();
    this.parts.lateChanges.unpublished = [];
    // If the store is full, the draft is only hidden.
    if (view.draft === undefined) this.values.endSentDraft(view.entries).catch(() => {});
    return view;
  }

  #invalidate(): void {
    this.#view.invalidate();
    if (!this.#isLoading) this.#host.changed();
  }
}
