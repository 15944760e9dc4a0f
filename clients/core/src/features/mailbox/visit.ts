// The mailbox in one open pool: decides when to read and what to write first, and makes the view.

import type { Bytes, Ref } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { failed, succeeded } from '../../base/result.ts';
import { reuseIfSameFields } from '../../base/reuse-if-equal.ts';
import type { EngineContext } from '../../engine/context.ts';
import type { Acted, PoolPartOf } from '../../engine/feature.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import type { PartHandlers } from '../../pool/pool-part.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import { deviceOf, type HeldRecord } from '../../records/logs/device-log.ts';
import type { PoolView } from '../../view/pool.ts';
import type { MailboxTrouble, mailbox, PoolMailbox } from './api.ts';
import { Box } from './box.ts';
import { Contents } from './contents.ts';
import { Drops } from './drops.ts';
import { FileFetcher } from './fetch-files.ts';
import { RecordFetcher } from './fetch-records.ts';
import { Keys } from './keys.ts';
import { Lane, NotNow } from './lane.ts';
import { Left } from './left.ts';
import {
  CONFIRMATION_WAIT_MS,
  FILES_DELAY_MS,
  GATHER_MS,
  RECIPIENTS_CHECK_MS,
  STATUS_DELAY_MS,
  TROUBLE_SHOWN_MS,
} from './limits.ts';
import { Needs } from './needs.ts';
import { Offers } from './offers.ts';
import type { MailboxService, Watched } from './service.ts';
import { type DeviceStatus, Statuses, tagOf } from './statuses.ts';
import { Switch } from './switch.ts';
import { FileUploader } from './upload-files.ts';
import { RecordUploader } from './upload-records.ts';

export class Visit implements PoolPartOf<typeof mailbox>, Watched {
  readonly actions = { setMailbox: (isOn: boolean) => this.#set(isOn) };
  readonly readers = [
    { add: (record: HeldRecord, isNew: boolean) => this.#onRecord(record, isNew) },
  ];
  readonly ref: Ref;
  readonly #room: PoolRoom;
  readonly #service: MailboxService;
  readonly #box: Box;
  readonly #switch: Switch;
  readonly #keys: Keys;
  readonly #contents: Contents;
  readonly #statuses: Statuses;
  readonly #needs: Needs;
  readonly #drops: Drops;
  readonly #left: Left;
  readonly #records: { readonly fetcher: RecordFetcher; readonly uploader: RecordUploader };
  readonly #files: { readonly fetcher: FileFetcher; readonly uploader: FileUploader };
  /** Records and files each have their own lanes, so that no message waits behind a file. */
  readonly #lanes: Record<'read' | 'write' | 'download' | 'upload' | 'view', Lane>;
  /**
   * How far the box has been read. `listed`: this device knows what is there and who lacks what, so its own records may go.
   * `fetched`: it also has the rules and records that waited there.
   */
  #stage: 'unread' | 'listed' | 'fetched' = 'unread';
  #needsLook = false;
  #isFetching = false;
  #isFaulty = false;
  #waitsForKey = false;
  #isStopped = false;
  /** When each of these is due; undefined if it is not. */
  readonly #dueMs: { own?: number | undefined; others?: number | undefined } = {};
  #passingTrouble: { readonly trouble: MailboxTrouble; readonly untilMs: number } | undefined;
  #wasOwner = false;
  #wasMember = false;
  #view: PoolMailbox | undefined;

  constructor(engine: EngineContext, service: MailboxService, room: PoolRoom) {
    const box = new Box(service, room.ref, room.self.user[1]);
    const isFollowed = () => engine.connectedRoom(room.ref) !== undefined;
    const keys = new Keys({ room, box, isFollowed, maySeal: () => this.#isReady });
    const contents = new Contents(box, keys);
    const statuses = new Statuses(room, box, keys);
    const [needs, offers, left] = [new Needs(room, statuses), new Offers(room), new Left(room)];
    const parts = { room, box, keys, contents, statuses, needs, offers, left };
    this.ref = room.ref;
    this.#room = room;
    this.#service = service;
    this.#box = box;
    this.#keys = keys;
    this.#contents = contents;
    this.#statuses = statuses;
    this.#needs = needs;
    this.#left = left;
    this.#switch = new Switch(room, box, () => this.#onSwitched());
    this.#drops = new Drops(parts);
    this.#records = {
      fetcher: new RecordFetcher(room, box, contents),
      uploader: new RecordUploader(parts),
    };
    this.#files = {
      fetcher: new FileFetcher(room, box, contents, offers),
      uploader: new FileUploader({
        ...parts,
        fileBytesMax: () => (typeof service.offer === 'object' ? service.offer.fileBytesMax : 0),
      }),
    };
    const lane = (work: () => Promise<void>) => new Lane(engine.platform, work);
    this.#lanes = {
      read: lane(() => this.#read()),
      write: lane(() => this.#write()),
      download: lane(() => this.#download()),
      upload: lane(() => this.#upload()),
      view: lane(async () => room.changed()),
    };
  }

  get isMember(): boolean {
    return this.#room.isMember;
  }

  get cursor(): Bytes | undefined {
    return this.#box.cursor;
  }

  get needsLook(): boolean {
    return this.#needsLook || (this.#switch.wasChosen && this.#box.cursor === undefined);
  }

  get #isUsable(): boolean {
    return this.#service.isUsable && this.#room.isMember && !this.#isStopped;
  }

  /** Whether this device may write to the box. */
  get #isReady(): boolean {
    return this.#isUsable && this.#service.hasReadChains && this.#stage !== 'unread';
  }

  get #nowMs(): number {
    return this.#room.host.platform.clock.nowMs();
  }

  onOpened(): void {
    const loaded = Promise.all([this.#left.load(), this.#drops.load()]);
    logOf(this.#room.host.platform, 'mailbox').spawn(
      loaded,
      'What was left in the mailbox was not read.',
    );
    this.#service.add(this);
  }

  stop(): void {
    this.#isStopped = true;
    this.#service.remove(this);
    for (const lane of Object.values(this.#lanes)) lane.stop();
  }

  async look(): Promise<void> {
    await this.#box.look();
    this.#needsLook = false;
    void this.#lanes.read.run();
  }

  /** [BOX-18] */
  async catchUp(): Promise<void> {
    await this.#service.readInfo();
    if (!this.#isUsable) return;
    await this.#box.look();
    await this.#lanes.read.run();
  }

  /** What the box had before this device was away says nothing about it now. */
  onOnline(): void {
    this.#stage = 'unread';
    this.#needsLook = this.#box.cursor !== undefined;
  }

  onServiceChanged(): void {
    this.#room.changed();
    if (!this.#service.isDown) this.#writeAllAfter(0);
  }

  onFileChanged(): void {
    if (this.#stage === 'unread' || !this.#switch.wasChosen) return;
    this.#lanes.download.runAfter(FILES_DELAY_MS);
    this.#lanes.upload.runAfter(FILES_DELAY_MS);
    this.#writeAfter('others', this.#needs.isAnybodyAway ? CONFIRMATION_WAIT_MS : STATUS_DELAY_MS);
  }

  onMembersChanged(): void {
    const { isOwner, isMember } = this.#room;
    this.#keys.outdate();
    this.#records.uploader.reconsider();
    if (isOwner !== this.#wasOwner || isMember !== this.#wasMember) {
      this.#service.forgetTicket(this.ref);
      this.#service.watchAgain();
    }
    [this.#wasOwner, this.#wasMember] = [isOwner, isMember];
    if (this.#stage !== 'unread') this.#lanes.read.runAfter(GATHER_MS);
  }

  onPeer({ device }: Peer): PartHandlers {
    this.#needs.onConnected(device, true);
    return {
      onClosed: () => {
        this.#needs.onConnected(device, false);
        this.#writeAllAfter(CONFIRMATION_WAIT_MS);
      },
    };
  }

  onSent(): void {
    if (!this.#switch.isOn) return;
    this.#writeAfter('own', this.#needs.isAnybodyAway ? 0 : CONFIRMATION_WAIT_MS);
    this.#lanes.upload.runAfter(0);
  }

  #onRecord(record: HeldRecord, isNew: boolean): void {
    if (record.header.kind === 'setting') this.#keys.outdate();
    if (!isNew || !this.#switch.isOn) return;
    if (this.#drops.onRecord(record)) this.#writeAfter('others', GATHER_MS);
    if (deviceOf(record.logKey) !== this.#room.deviceId)
      this.#writeAfter('others', STATUS_DELAY_MS);
    else this.#writeAfter('own', this.#needs.isAnybodyAway ? GATHER_MS : CONFIRMATION_WAIT_MS);
  }

  async #set(isOn: boolean): Acted {
    if (!this.#room.isOwner) return failed('POOL_OWNERS_ONLY');
    await this.#switch.set(isOn === true);
    return succeeded();
  }

  #onSwitched(): void {
    if (!this.#switch.isOn) this.#left.forgetEarlier();
    this.#room.changed();
    if (this.needsLook) this.#service.watchAgain();
    this.#writeAllAfter(0);
  }

  #writeAllAfter(delayMs: number): void {
    if (!this.#switch.wasChosen && this.#box.streams.size === 0) return;
    this.#writeAfter('own', delayMs);
    this.#writeAfter('others', delayMs);
    this.#lanes.upload.runAfter(delayMs);
  }

  /** `own`: this device's records. `others`: the switch, drops, grants, the status, and other devices' records. */
  #writeAfter(what: 'own' | 'others', delayMs: number): void {
    this.#dueMs[what] = Math.min(this.#dueMs[what] ?? Infinity, this.#nowMs + delayMs);
    if (delayMs === 0) void this.#lanes.write.run();
    else this.#lanes.write.runAfter(delayMs);
  }

  /** Takes in what the last look has listed. */
  async #read(): Promise<void> {
    if (!this.#isUsable || this.#needsLook || this.#box.cursor === undefined) return;
    const { fetcher } = this.#records;
    const isSwitchRead = await this.#switch.read();
    await this.#keys.read();
    await this.#contents.update();
    await fetcher.compareOwnLogs();
    const news = await this.#statuses.read();
    for (const status of news) this.#onStatus(status);
    await this.#statuses.count();
    this.#left.updateLogs(this.#contents);
    const isFirst = this.#stage !== 'fetched';
    if (isFirst) this.#stage = 'listed';
    // This device's own records go at once, unless the others still have time to confirm them.
    if (isFirst || this.#dueMs.own === undefined) this.#writeAfter('own', 0);
    const isBehind = fetcher.isBehind;
    const isFetched = await this.#fetch(isBehind);
    if (this.#needsLook) return;
    this.#stage = 'fetched';
    const isUrgent =
      isFirst || isBehind || news.length > 0 || this.#waitsForKey || this.#box.switch === undefined;
    this.#writeAfter('others', isUrgent ? 0 : CONFIRMATION_WAIT_MS);
    void this.#lanes.download.run();
    void this.#lanes.upload.run();
    if (!isSwitchRead || !isFetched) throw new NotNow('later');
  }

  #onStatus(status: DeviceStatus): void {
    const { uploader } = this.#records;
    uploader.reconsider();
    this.#files.uploader.onStatus(status);
    for (const { key } of status.failed.size > 0 ? this.#room.logs.logs() : []) {
      if (status.failed.has(this.#statuses.logTag(key))) uploader.distrust(key);
    }
  }

  async #fetch(isBehind: boolean): Promise<boolean> {
    this.#isFetching = isBehind;
    if (isBehind) this.#room.changed();
    try {
      const isFetched = await this.#records.fetcher.fetch();
      await this.#statuses.count();
      await this.#checkForFaults();
      return isFetched;
    } finally {
      this.#isFetching = false;
      this.#waitsForKey = this.#keys.lacking().length > 0;
      this.#room.changed();
    }
  }

  /** An item may have ended between the look and the read. It is a fault only if the box still lists it. */
  async #checkForFaults(): Promise<void> {
    const hasFaults = () =>
      this.#records.fetcher.failedLogs().length + this.#files.fetcher.tags().failed.length > 0;
    if (!this.#isFaulty && hasFaults()) await this.look();
    this.#isFaulty = hasFaults();
  }

  /** Does one request at a time, the most urgent first, until nothing is due. */
  async #write(): Promise<void> {
    try {
      while (this.#isReady && ((await this.#writeOwn()) || (await this.#writeOthers()))) {
        this.#left.updateLogs(this.#contents);
      }
    } catch (cause) {
      const reason = cause instanceof NotNow ? cause.reason : undefined;
      if (reason === 'full') this.#showForAWhile('full');
      // An owner has turned it off, whose setting the next look brings. If that is not so, the mailbox refuses wrongly.
      if (reason === 'off') await this.catchUp();
      if (reason === 'off' && this.#switch.isOn) this.#showForAWhile('faulty');
      throw cause;
    }
    const nextMs =
      Math.min(this.#dueMs.own ?? Infinity, this.#dueMs.others ?? Infinity) - this.#nowMs;
    if (nextMs > 0 && nextMs < Infinity) this.#lanes.write.runAfter(nextMs);
  }

  /** Runs the work if it is due. It stays due if it fails, or says that it has more to do. */
  async #ifDue(what: 'own' | 'others', work: () => Promise<boolean>): Promise<boolean> {
    const dueMs = this.#dueMs[what];
    if (dueMs === undefined || this.#nowMs < dueMs) return false;
    this.#dueMs[what] = undefined;
    let hasMore = true;
    try {
      hasMore = await work();
      return true;
    } finally {
      if (hasMore) this.#dueMs[what] = dueMs;
    }
  }

  #writeOwn(): Promise<boolean> {
    return this.#ifDue('own', async () => {
      await this.#switch.write();
      return this.#uploadRecords((logKey) => this.#needs.isOwn(logKey));
    });
  }

  async #writeOthers(): Promise<boolean> {
    if (this.#stage !== 'fetched') return false;
    return this.#ifDue('others', async () => {
      if (await this.#drops.carryOut()) {
        this.#left.forgetEarlier();
        this.#writeAfter('own', 0);
        return true;
      }
      if (this.#box.switch?.on === 0) return false;
      await this.#keys.grantAll();
      await this.#writeStatus();
      const hasUploaded = await this.#uploadRecords((logKey) => !this.#needs.isOwn(logKey));
      if (!hasUploaded) this.#needs.onRefilled();
      return hasUploaded;
    });
  }

  async #writeStatus(): Promise<void> {
    const { fetcher } = this.#records;
    await this.#room.allEntries();
    const files = this.#files.fetcher.tags();
    const failedTags = [...fetcher.failedLogs().map((logKey) => tagOf(logKey)), ...files.failed];
    const contradicting = [...fetcher.contradicting.values()];
    await this.#statuses.write(
      { ...files, failed: failedTags, contradicting, hasGap: fetcher.hasGap },
      this.#switch.isOn,
    );
  }

  /** Resolves with whether it has uploaded anything. */
  async #uploadRecords(isAmong: (logKey: string) => boolean): Promise<boolean> {
    if (!this.#switch.isOn) return false;
    const logKeys = [...this.#room.logs.logs()].map(({ key }) => key).filter(isAmong);
    const uploaded = await this.#records.uploader.uploadSome(logKeys);
    if (uploaded?.some(([logKey, range]) => this.#left.wasLeft(logKey, range)))
      this.#showForAWhile('emptied');
    else if (uploaded && this.#passingTrouble?.trouble === 'full') this.#passingTrouble = undefined;
    return uploaded !== undefined;
  }

  async #download(): Promise<void> {
    await this.#room.allEntries();
    if (!this.#isUsable || !(await this.#files.fetcher.fetch())) return;
    await this.#checkForFaults();
    this.#room.changed();
    this.#writeAfter('others', 0);
  }

  async #upload(): Promise<void> {
    await this.#room.allEntries();
    if (!this.#switch.isOn) return this.#left.updateFiles({});
    while (this.#isReady && this.#switch.isOn) {
      const result = await this.#files.uploader.uploadSome();
      if (result === 'waiting') this.#lanes.upload.runAfter(RECIPIENTS_CHECK_MS);
      if (result !== 'uploaded') return;
    }
  }

  #showForAWhile(trouble: MailboxTrouble): void {
    this.#passingTrouble = { trouble, untilMs: this.#nowMs + TROUBLE_SHOWN_MS };
    this.#room.changed();
  }

  #trouble(): MailboxTrouble | undefined {
    if (this.#switch.isOn && this.#service.isDown) return 'down';
    if (this.#isFaulty) return 'faulty';
    const leftMs = (this.#passingTrouble?.untilMs ?? 0) - this.#nowMs;
    if (leftMs <= 0) return undefined;
    this.#lanes.view.runAfter(leftMs);
    return this.#passingTrouble?.trouble;
  }

  view(): Partial<PoolView> {
    const { isOn } = this.#switch;
    if (!isOn && !this.#waitsForKey && !this.#isFetching) return {};
    const trouble = this.#trouble();
    this.#view = reuseIfSameFields<PoolMailbox>(this.#view, {
      isOn,
      left: this.#left.logs,
      files: this.#left.files,
      ...(this.#waitsForKey && { waitsForKey: true }),
      ...(this.#isFetching && { isFetching: true }),
      ...(trouble && { trouble }),
    });
    return { mailbox: this.#view };
  }
}
