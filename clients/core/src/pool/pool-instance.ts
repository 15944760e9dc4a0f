// Creates the components of a pool that is open on this device, and loads and closes them. The class knows no feature;
// features add their plugins before the pool loads, and see the pool through the interfaces of open-pool.ts.

import type { SerialQueue } from '@rockpool/async/serial-queue';
import type { Head, RecordBodies, Ref, SecondBodies, SecondKind } from '@rockpool/protocol';
import { toHex } from '@rockpool/protocol';
import { EventEmitter } from 'eventemitter3';
import type { Log } from '../base/log.ts';
import { logOf } from '../base/log.ts';
import { ClosableScope } from '../base/scope.ts';
import type { Account } from '../identity/account.ts';
import { headOf, newestState } from '../identity/chains/stored-chain.ts';
import type { PersonKeys } from '../identity/person/person-keys.ts';
import type { SharedValues } from '../identity/values/shared-values.ts';
import type { MeshDevice } from '../net/mesh/mesh-deps.ts';
import { deviceOf, type StoredRecord } from '../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../records/logs/entry-id.ts';
import type { PoolLogs } from '../records/logs/pool-logs.ts';
import type { RecordBatch } from '../records/logs/record-batch.ts';
import type { NewestRule, RecordReader } from '../records/readers.ts';
import { NewestRecords } from '../records/readers.ts';
import type { Entry } from '../view/entries.ts';
import type { PoolView } from '../view/pool.ts';
import { createLogs } from './connect-logs.ts';
import { createPrograms } from './connect-programs.ts';
import { createUnread, migrateUnread } from './connect-unread.ts';
import { KnownLengths } from './delivery/known-lengths.ts';
import { Recipients } from './delivery/recipients.ts';
import { PoolEntries } from './entries/pool-entries.ts';
import type { PoolFiles } from './entries/pool-files.ts';
import type { PrivateMessages } from './entries/private-messages.ts';
import { StoredHistory } from './entries/stored-history.ts';
import { AwayDevices } from './live/away.ts';
import { createTopics } from './live/pool-topics.ts';
import type { Topics } from './live/topics.ts';
import { IgnoredPeople } from './members/ignored-people.ts';
import { Members } from './members/members.ts';
import type { People } from './members/people.ts';
import { PoolAlarm } from './members/pool-alarm.ts';
import { deviceNameIn } from './members/pool-names.ts';
import type { Programs } from './members/programs.ts';
import { RecordAuthors } from './members/record-authors.ts';
import type { OpenPool } from './open-pool.ts';
import type { PoolEvents } from './pool-events.ts';
import type { PoolInstanceDeps } from './pool-instance-deps.ts';
import { PoolPeers } from './pool-peers.ts';
import type { PoolPlugin } from './pool-plugin.ts';
import { PoolValues } from './pool-values.ts';
import { PoolViewBuilder } from './pool-view-builder.ts';
import { ChainEnds } from './removal/chain-ends.ts';
import { RemovalExchange } from './removal/removal-exchange.ts';
import type { Review } from './removal/review.ts';
import { createReview } from './removal/rulers.ts';
import type { Suspensions } from './removal/suspensions.ts';
import { Keeping } from './rules/keeping.ts';
import { Rules } from './rules/rules.ts';
import type { SentMessages } from './sent-messages.ts';
import { say } from './texts.ts';
import type { UnreadMessages } from './unread/unread-messages.ts';

type Deps = PoolInstanceDeps & { readonly openPools: ReadonlyMap<string, PoolInstance> };

export class PoolInstance implements OpenPool {
  readonly deps: Deps;
  readonly scope: ClosableScope;
  readonly ref: Ref;
  readonly id: string;
  readonly userId: string;
  readonly deviceId: string;
  readonly self: Account;
  readonly personKeys: PersonKeys;
  readonly values: PoolValues;
  readonly members: Members;
  readonly authors: RecordAuthors;
  readonly ignored: IgnoredPeople;
  readonly recipients: Recipients;
  readonly alarm: PoolAlarm;
  readonly chainEnds: ChainEnds;
  readonly removals: RemovalExchange;
  readonly rules: Rules;
  readonly keeping: Keeping;
  readonly deviceNames: NewestRecords<string>;
  readonly programs: Programs;
  readonly entries: PoolEntries;
  readonly unread: UnreadMessages;
  readonly known: KnownLengths;
  readonly logs: PoolLogs;
  readonly history: StoredHistory;
  readonly review: Review;
  readonly topics: Topics;
  readonly away: AwayDevices;
  readonly peers: PoolPeers;
  readonly events: PoolEvents = new EventEmitter();
  /** The map's keys are the names of the plugins' features. */
  readonly plugins = new Map<string, PoolPlugin>();
  privateMessages: PrivateMessages | undefined;
  isPassive = true;
  readonly #readers: RecordReader[] = [];
  readonly #view: PoolViewBuilder;
  readonly #log: Log;
  readonly #stateReads: SerialQueue;
  #state: 'loading' | 'open' | 'closed' = 'loading';
  #isStateReadQueued = false;
  #hasAllEntries = false;

  constructor(
    deps: Deps,
    pool: Ref,
    self: Account,
    { values: shared, personKeys }: { values: SharedValues; personKeys: PersonKeys },
    suspensions: Suspensions,
  ) {
    const scope = new ClosableScope(deps.platform);
    const { platform } = scope;
    const { writer, chains, session, swarm, entriesShown } = deps;
    const chain = chains.pool(pool);
    if (chain === undefined) throw new Error('the chain of this pool is not stored here');
    const { changed } = this;
    const nowMs = () => session.nowMs();
    const logs = () => this.logs;
    this.deps = deps;
    this.scope = scope;
    this.#stateReads = scope.queue();
    this.ref = pool;
    this.self = self;
    this.personKeys = personKeys;
    this.id = toHex(pool[1]);
    this.userId = toHex(self.user[1]);
    this.deviceId = toHex(self.device);
    this.#log = logOf(platform, 'pool');
    this.values = new PoolValues(shared, pool, self.device);
    const members = new Members(chains, newestState(chain), (user, device) =>
      suspensions.has(pool, user, device),
    );
    this.members = members;
    const authors = new RecordAuthors(chains, pool, members, (at) => this.logs.isUnconfirmed(at));
    this.authors = authors;
    this.ignored = new IgnoredPeople(this.values);
    this.recipients = new Recipients(chains, members);
    this.alarm = new PoolAlarm(chains, pool, members, changed);
    this.chainEnds = new ChainEnds(authors, (logKey) => this.logs.log(logKey)?.head);
    this.removals = new RemovalExchange({ chains, suspensions, pool, nowMs });
    this.rules = new Rules({
      authorOf: authors.authorOf,
      citesOwnership: (record) => authors.citesOwnership(record),
      isUnconfirmed: authors.isUnconfirmed,
      changed: (sinceMs) => this.#onRulesChanged(sinceMs),
    });
    // `Rules`, which tracks the pool's settings, gets each record first, because the other readers depend on them.
    this.#readers.push(this.rules);
    this.keeping = new Keeping({
      ...{ scope, writer, session, pool, authors, logs },
      ...{ device: this.deviceId, rules: this.rules },
      isBehind: () => this.peers.sync.isBehind,
      onExpired: (beforeMs) => this.#onExpired(beforeMs),
      onWithheld: () => this.entries.removeWithheldLines(),
    });
    const deviceChanged = (device: string) => this.memberChanged(authors.userOf(device) ?? '');
    this.deviceNames = this.newestRecords({
      read: deviceNameIn,
      changed: (_, device) => deviceChanged(device),
    });
    this.programs = createPrograms(this, deviceChanged);
    this.entries = new PoolEntries({
      ...{ platform, writer, pool, self, members, authors, logs, nowMs, changed },
      ...{ swarm, entriesShown, entriesUnshown: () => this.#entriesUnshown },
      ...{ ignored: this.ignored, rules: this.rules, keeping: this.keeping },
      privateMessages: () => this.privateMessages,
      memberChanged: (user) => this.memberChanged(user),
      onPrivateMessage: (entry) => this.unread.add(entry),
      onRequested: (id, root) => this.history.unsettle({ position: positionOfEntry(id), root }),
      onAwaited: () => deps.mesh.updateConnections(pool),
      failed: this.onReadFailed,
    });
    this.#readers.push({
      add: ({ logKey, header }) => this.entries.copies.heardOf(deviceOf(logKey), header.ms),
    });
    this.unread = createUnread(this);
    this.known = new KnownLengths({ platform, writer, pool, logs });
    this.logs = createLogs(this, this.#readers);
    this.history = this.#createHistory();
    this.review = createReview(this, (body) => this.writeSecond('ruling', body));
    this.topics = createTopics(this);
    this.away = this.topics.add('away', (topic) => new AwayDevices(topic, this));
    this.peers = new PoolPeers(this);
    this.#view = new PoolViewBuilder(this);
    scope.own(this.peers.sync, this.topics, this.history, this.review);
  }

  /** How many entries to load while the pool is off screen. Unread ones are added, because it opens at the first. */
  get #entriesUnshown(): number {
    const { entriesUnshown, entriesShown } = this.deps;
    return entriesUnshown + (entriesUnshown < entriesShown ? this.unread.view().unread : 0);
  }

  /** Adds a feature's plugin. Must be called before `load`. */
  addPlugin(feature: string, plugin: PoolPlugin): void {
    this.plugins.set(feature, plugin);
    this.scope.own(plugin);
    this.#readers.push(...(plugin.readers ?? []));
    if (plugin.aggregator !== undefined) this.entries.aggregations.addAggregator(plugin.aggregator);
    if (plugin.privateMessages === undefined) return;
    if (this.privateMessages !== undefined) throw new Error('two features have private messages');
    this.privateMessages = plugin.privateMessages;
  }

  newestRecords<Value>(rule: NewestRule<Value>): NewestRecords<Value> {
    const newest = new NewestRecords(rule, () => this.#readStateAgain());
    this.#readers.push(newest);
    return newest;
  }

  #readStateAgain(): void {
    if (this.#isStateReadQueued) return;
    this.#isStateReadQueued = true;
    const read = async () => {
      this.#isStateReadQueued = false;
      await this.logs.settled();
      if (this.#state !== 'closed') this.logs.reader.show(await this.logs.reader.readState());
    };
    this.#stateReads.run(read).catch(this.onReadFailed);
  }

  #createHistory(): StoredHistory {
    return new StoredHistory({
      // [CHAT-7] A private chat that a third person has joined loads all its file messages, because only they tell
      // which files date from the private chat.
      needsAllFiles: () => !!(this.deps.platform.readsAllFiles || this.authors.openedChat),
      swarm: this.deps.swarm,
      scope: this.scope,
      logs: this.logs,
      window: this.entries.window,
      startMs: () => this.keeping.startMs,
      isWithholding: () => this.keeping.isWithholding,
      onFailed: this.onReadFailed,
      onEnd: () => {
        this.peers.sync.onOlderRead();
        this.changed();
      },
    });
  }

  #onExpired(beforeMs: number): void {
    for (const id of this.entries.removeBefore(beforeMs))
      this.unread.onRemoved(positionOfEntry(id));
    // The retention period may have become longer, so message bodies that were refused as expired may be wanted again.
    this.peers.sync.onRulesChanged();
    this.history.onStartChanged();
    this.deps.onDeleted();
  }

  #onRulesChanged(sinceMs: number): void {
    this.entries.onRulesChanged(sinceMs);
    this.keeping.check();
    this.peers.sync.onRulesChanged();
    this.topics.onMembersChanged();
    this.history.onStartChanged();
  }

  readonly onReadFailed = (cause: unknown): void => {
    const { name: pool } = this;
    this.#log.error('Stored records could not be read.', cause);
    this.deps.notify('bad', pool === undefined ? say('notReadUnnamed') : say('notRead', { pool }));
  };

  /** Resolves once the newest entries are loaded. Older entries are read afterwards. */
  async load(): Promise<void> {
    const { peers, known, keeping, entries, unread } = this;
    await Promise.all(
      [peers.deliveries, known, keeping, entries.holders, unread].map((it) => it.load()),
    );
    const chain = this.deps.chains.pool(this.ref);
    if (chain !== undefined) this.entries.addChainEntries(chain, true);
    await this.history.load();
    this.keeping.start(this.allEntries());
    void this.allEntries().then(() => {
      this.#hasAllEntries = true;
      if (this.#state === 'open') this.#dropRepeatedLengths();
      this.changed();
    });
    this.#state = 'open';
    this.changed();
    if (this.unread.needsMigration) migrateUnread(this).catch(this.onReadFailed);
    this.events.emit('opened');
  }

  /**
   * Drops the log lengths that devices reported under their former ids. [CON-8] Logs with this user's whispers are
   * exempt, because whether a device can read a whisper depends on which keys it had when it received the whisper.
   */
  #dropRepeatedLengths(): void {
    const hasOwnWhispers = (logKey: string) =>
      !!this.privateMessages?.endOf(logKey) &&
      this.authors.userOf(deviceOf(logKey)) === this.userId;
    this.entries.holders.dropRepeated((id) => this.members.renewedAs(id), hasOwnWhispers);
  }

  activate(): void {
    if (!this.isPassive || this.#state !== 'open') return;
    this.isPassive = false;
    this.events.emit('active');
  }

  get isLoading(): boolean {
    return this.#state === 'loading';
  }

  get isRead(): boolean {
    return this.#hasAllEntries && !this.history.isReading;
  }

  get hasWork(): boolean {
    return this.keeping.hasWork || [...this.plugins.values()].some((plugin) => plugin.hasWork?.());
  }

  hasUnsent(): boolean | undefined {
    const answers = [...this.plugins.values()].map((it) => (it.hasUnsent ? it.hasUnsent() : false));
    return answers.includes(true) || (answers.includes(undefined) ? undefined : false);
  }

  /** Stops reading and receiving, and saves all pending changes. Resolves once nothing uses the store any more. */
  async close(): Promise<void> {
    this.#state = 'closed';
    await this.scope.close();
    await this.logs.settled();
    await this.privateMessages?.opened;
    this.peers.deliveries.save();
    this.#save();
    // The writes are awaited, because the pool's next instance starts by reading these rows.
    await this.deps.writer.settled();
  }

  #save(): void {
    this.entries.holders.save();
    this.known.save();
    this.unread.save();
  }

  get isHidden(): boolean {
    return this.deps.platform.visibility?.isHidden() === true;
  }

  onVisibilityChanged(): void {
    this.away.announce();
    if (!this.isHidden) return;
    this.#save();
    this.events.emit('hidden');
  }

  /**
   * [REC-10] Closes the logs of this device's old keys after a key renewal. It does nothing if the same keys were
   * renewed once before, which means that the store was restored from a backup. The logs are then closed already, and
   * closing them at the backup's shorter lengths would hide their later records from devices that learn of that first.
   */
  async closeLogs(): Promise<void> {
    if (!this.members.isRenewedTwice(this.deviceId)) await this.logs.close();
  }

  get people(): People {
    return this.entries.people;
  }

  get sent(): SentMessages {
    return this.deps.sent;
  }

  get files(): PoolFiles {
    return this.entries.files;
  }

  get isMember(): boolean {
    return this.members.all().has(this.userId);
  }

  get isOwner(): boolean {
    const { members, userId, self } = this;
    return members.all().get(userId)?.entry.role === 'owner' && !members.isTemporary(self.device);
  }

  get isOwn(): boolean {
    return this.members.isOwn;
  }

  /**
   * Returns true if the pool must stay open and connected. That includes any live announcement, such as that of a call,
   * because announcements travel only between connected devices.
   */
  get isBusy(): boolean {
    if (this.topics.announced().some((topic) => topic !== 'away')) return true;
    return [...this.plugins.values()].some((plugin) => plugin.isBusy?.());
  }

  get head(): Head {
    return headOf(this.members.state);
  }

  get isSendingPaused(): boolean {
    return this.alarm.current()?.level === 'stop';
  }

  get name(): string | undefined {
    return this.entries.poolName;
  }

  device(device: string): MeshDevice | undefined {
    return this.members.activeDevice(device, this.deps.session.nowMs());
  }

  async write<K extends 'text' | 'file' | 'profile' | 'pool'>(
    kind: K,
    body: RecordBodies[K],
    batch?: RecordBatch,
  ): Promise<string> {
    const openPool = await this.current();
    const { logKey, header } = await openPool.logs.writer.write(kind, body, batch);
    openPool.peers.sync.onWritten([logKey]);
    return entryId(logKey, header.seq);
  }

  async writeSecond<K extends SecondKind>(
    kind: K,
    body: SecondBodies[K],
    flags?: number,
    rowsOf?: RecordBatch['rowsOf'],
  ): Promise<string> {
    const openPool = await this.current();
    const { logKey, header } = await openPool.logs.writer.writeSecond(kind, body, flags, rowsOf);
    openPool.peers.sync.onWritten([logKey]);
    return entryId(logKey, header.seq);
  }

  async current(): Promise<PoolInstance> {
    await this.deps.replacing;
    if (this.deps.platform.poolsSleep) await this.deps.wake(this.id);
    return this.deps.openPools.get(this.id) ?? this;
  }

  async record(entry: string): Promise<StoredRecord | undefined> {
    const [logKey, seq] = positionOfEntry(entry);
    const loose = this.logs.looseAt([logKey, seq]);
    if (loose?.wire.body !== undefined) return loose;
    return (
      this.logs.early.at(logKey, seq) ?? (await this.logs.reader.read(logKey, seq, seq + 1))[0]
    );
  }

  async message(id: string): Promise<{ entry?: Entry | undefined; record?: StoredRecord }> {
    const record = Number.isInteger(positionOfEntry(id)[1]) ? await this.record(id) : undefined;
    if (record === undefined) return {};
    const entry =
      this.entry(id) ?? (await (await this.allEntries()).stored.withRelations(toHex(record.id)));
    return { entry, record };
  }

  async retract(entry: string): Promise<void> {
    const record = await this.record(entry);
    if (record === undefined) return;
    const written = await this.logs.writer.retract(record);
    this.peers.sync.onWritten(written.map(({ logKey }) => logKey));
    await this.logs.settled();
    await this.privateMessages?.opened;
  }

  /** Called when this device's clock was compared with the servers'. Rewrites records that have a wrong time. */
  async onServerTime(): Promise<void> {
    for (const member of this.members.all().keys()) this.memberChanged(member);
    this.keeping.check();
    if (await this.logs.onClockSet()) this.peers.sync.onWritten(this.logs.ownKeys);
    this.changed();
  }

  /** Must be called when the shared values about this pool have changed, on this device or on another device of the user. */
  valuesChanged(): void {
    const { ignored } = this;
    this.events.emit('valuesChanged');
    for (const user of ignored.update()) {
      const files = this.entries.fileEntries().filter(({ author }) => author.userId === user);
      this.files.setAutomatic(files, !ignored.isBlocked(user));
    }
    this.unread.dropBlocked();
    this.unread.onReadMarkersChanged();
    this.topics.onMembersChanged();
    this.changed();
  }

  entry(id: string): Entry | undefined {
    return this.entries.find(id);
  }

  async allEntries(): Promise<PoolEntries> {
    await this.history.read;
    await this.privateMessages?.opened;
    if (this.deps.swarm.stored.hasUnread) await this.deps.swarm.offersProcessed();
    return this.entries;
  }

  async allFiles(): Promise<PoolEntries> {
    await this.history.readSettled();
    return this.allEntries();
  }

  /** Must be called when devices (hex ids) have come online, gone offline or changed their path. */
  pathsChanged(devices: Iterable<string> = []): void {
    for (const device of devices) {
      this.#view.members.deviceChanged(device);
      this.peers.onPathChanged(device);
    }
    this.changed();
  }

  view(): PoolView {
    return this.#view.current();
  }

  /** Returns the view for the engine's subscribers, and resets its `late` list, so that those entries appear once. */
  publishView(): PoolView {
    const view = this.view();
    this.entries.window.onPublished();
    this.events.emit('published', view);
    return view;
  }

  memberChanged(user: string): void {
    this.#view.members.memberChanged(user);
  }

  readonly changed = (): void => {
    this.#view.invalidate();
    if (this.#state !== 'loading') this.deps.changed(this.id);
  };
}
