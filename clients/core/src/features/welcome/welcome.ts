// Reads and writes a pool's welcomes in response to the pool's events.

import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { FreshChains } from '../../mailbox/fresh-chains.ts';
import { GATHER_MS } from '../../mailbox/limits.ts';
import type { NamespaceUser } from '../../mailbox/mail/components.ts';
import type { MailboxInPool } from '../../mailbox/mail/in-pool.ts';
import { namespacesOf } from '../../mailbox/pool-namespaces.ts';
import type { ScheduledPool } from '../../mailbox/scheduler.ts';
import { NotNow, Task } from '../../mailbox/task.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { PoolPlugin } from '../../pool/pool-plugin.ts';
import { deviceOf, type StoredRecord } from '../../records/logs/device-log.ts';
import type { Id } from '../../view/entries.ts';
import type { welcome } from './api.ts';
import { Contents } from './contents.ts';
import { WelcomeDrops } from './drops.ts';
import { fetchSharedWelcome, fetchWelcome } from './fetch.ts';
import { welcomesIn } from './forms.ts';
import { staleInviteIds } from './invites.ts';
import { type StoredInviteKeys, storedInviteKeysOf } from './kept-links.ts';
import { AUTHOR_WAIT_MS, FETCHES_MAX } from './limits.ts';
import { forgetSecrets, sharedSecrets } from './shared-secrets.ts';
import { uploadSome } from './upload.ts';

export function start(engine: FeatureContext): DevicePluginOf<typeof welcome, OpenPool> {
  const links = storedInviteKeysOf(engine);
  return { load: () => links.load(), pool: (openPool) => new WelcomeInPool(openPool, links) };
}

class WelcomeInPool implements PoolPlugin, NamespaceUser, ScheduledPool {
  readonly readers = [
    { add: (record: StoredRecord, isNew: boolean) => isNew && this.#onRecord(record) },
  ];
  readonly urgent: readonly Task[];
  readonly #openPool: OpenPool;
  readonly #links: StoredInviteKeys;
  readonly #namespace: MailboxInPool;
  readonly #contents: Contents;
  readonly #drops: WelcomeDrops;
  readonly #writing: Task;
  readonly #reading: Task;
  readonly #chains: FreshChains;
  #staleIds: readonly Id[] = [];
  /** `due` counts the requests to update the welcomes, and `done` those that finished updates have covered. */
  readonly #counts = { due: 0, done: 0 };
  #partialFetches = 0;

  constructor(openPool: OpenPool, links: StoredInviteKeys) {
    this.#openPool = openPool;
    this.#links = links;
    this.#namespace = namespacesOf(openPool).mail;
    this.#namespace.components.users.add(this);
    this.#contents = new Contents(openPool);
    this.#drops = new WelcomeDrops(this.#namespace.components, this.#contents);
    this.#chains = new FreshChains(openPool);
    this.#writing = new Task(openPool.scope, () => this.#write());
    this.#reading = new Task(openPool.scope, () => this.#namespace.catchUp());
    this.urgent = [this.#writing];
    openPool.events.on('valuesChanged', () => this.#onValuesChanged());
    openPool.events.on('opened', () => this.onServiceChanged());
    openPool.events.on('active', () =>
      this.#namespace.components.service.scheduler.join(this.#openPool.scope, this),
    );
    openPool.events.on('caughtUp', () => this.#writeAfter(0));
    openPool.events.on('membersChanged', () => this.#onMembersChanged());
  }

  view() {
    return this.#staleIds.length > 0 ? { staleInviteIds: this.#staleIds } : {};
  }

  /** Caches the invites whose welcomes get no more updates. Checking every member's chain is too slow for each view. */
  #updateStaleInviteIds(): void {
    const before = this.#staleIds;
    this.#staleIds = reuseIfEqual(
      before,
      this.#openPool.isOwner ? staleInviteIds(this.#namespace.components) : [],
    );
    if (this.#staleIds !== before) this.#openPool.changed();
  }

  get needsListing(): boolean {
    return this.#openPool.isMember && this.#links.of(this.#openPool.id) !== undefined;
  }

  #onValuesChanged(): void {
    const isUnread = sharedSecrets(this.#openPool)?.isRead === false;
    if (isUnread && this.#partialFetches < FETCHES_MAX) this.#reading.runAfter(0);
  }

  onLeft(): Promise<void> {
    return forgetSecrets(this.#openPool);
  }

  async fetch(): Promise<void> {
    const link = this.#links.of(this.#openPool.id);
    if (link === undefined) {
      const isLastTry = this.#partialFetches + 1 >= FETCHES_MAX;
      if (!(await fetchSharedWelcome(this.#namespace.components, isLastTry)))
        this.#partialFetches += 1;
      return;
    }
    const isDownloaded = await fetchWelcome(this.#namespace.components, link);
    if (!isDownloaded && ++this.#partialFetches < FETCHES_MAX) return;
    // A pool that is closing accepts no records, so the link is kept for another attempt.
    if (!this.#openPool.scope.isClosed) this.#links.forget(this.#openPool.id);
  }

  get isAwaiting(): boolean {
    const { service } = this.#namespace.components;
    return this.needsListing && this.#partialFetches === 0 && service.mayExist && !service.isDown;
  }

  hasWork(): boolean {
    return this.#writing.isPending || this.#reading.isPending;
  }

  /**
   * Returns undefined ("not known yet") while a welcome is being updated. True would make the app warn the person of an
   * unsent message, although a welcome has only copies.
   */
  hasUnsent(): false | undefined {
    const isDue =
      this.#counts.done < this.#counts.due && this.#namespace.components.service.mayExist;
    return isDue && this.#mayHaveWork ? undefined : false;
  }

  onServiceChanged(): void {
    if (!this.#namespace.components.service.mayExist) this.#links.forget(this.#openPool.id);
    this.#updateStaleInviteIds();
    this.#writeAfter(0);
  }

  #onMembersChanged(): void {
    this.#contents.outdate();
    this.#drops.outdate();
    this.onServiceChanged();
  }

  #onRecord(record: StoredRecord): void {
    const isRevision = ['retract', 'edit'].includes(record.header.kind);
    if (isRevision) this.#drops.outdate();
    if (!this.#contents.onRecord(record) && !isRevision) return;
    this.#writeAfter(
      deviceOf(record.logKey) === this.#openPool.deviceId ? GATHER_MS : AUTHOR_WAIT_MS,
    );
  }

  get #mayHaveWork(): boolean {
    const { members, deps, isMember, isPassive } = this.#openPool;
    const { components } = this.#namespace;
    if (!isMember || isPassive || !components.switch.isOn) return false;
    return (
      members.openInvites(deps.session.nowMs()).length > 0 ||
      welcomesIn(components.namespace).size > 0
    );
  }

  #writeAfter(delayMs: number): void {
    if (!this.#mayHaveWork) return;
    this.#counts.due += 1;
    this.#writing.runAfter(delayMs);
    // Browsers delay the timers of a hidden page by a second or more.
    if (this.#openPool.isHidden) this.#writing.hurry();
  }

  async #write(): Promise<void> {
    const { components } = this.#namespace;
    await this.#openPool.history.read;
    if (!this.#namespace.isReady) return;
    const { due } = this.#counts;
    try {
      await this.#drops.carryOut();
      while (await uploadSome(components, this.#contents, this.#chains))
        if (!this.#namespace.isReady) return;
    } catch (cause) {
      // A full mailbox is ignored, because a failed task is retried and would keep the idle pool from sleeping. The
      // pool's next event starts the upload again.
      if (!(cause instanceof NotNow && cause.reason === 'full')) throw cause;
    }
    this.#updateStaleInviteIds();
    this.#counts.done = due;
  }
}
