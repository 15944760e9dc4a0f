// This device among the others of its person: the values that they share, and what follows from them here.

import { type Ref, toHex, USER_POOLS_MAX, uint } from '@rockpool/protocol';
import type { QuietHours } from '@rockpool/protocol/push';
import type { Core } from '../../core.ts';
import { ConnectedPools } from '../../engine/connected-pools.ts';
import { RemovalFollowUp } from '../../engine/follow-up.ts';
import type { Account } from '../../identity/account.ts';
import { SharedValues } from '../../identity/values/shared-values.ts';
import { LAST_SEEN_INTERVAL_MS } from '../../limits.ts';
import type { Peer, PeerHandlers } from '../../net/mesh/peer.ts';
import { PoolRoom } from '../../pool/pool-room.ts';
import {
  listedPools,
  PoolValues,
  quietHoursOf,
  setSharesSeen,
  sharesSeen,
} from '../../pool/pool-values.ts';
import { Suspensions } from '../../pool/removal/suspensions.ts';
import { sendText } from '../../pool/write-message.ts';
import { LINKS_SECTION } from '../file-links/shared-links.ts';
import { OwnFiles } from '../files/files.ts';
import { offerFile, openFile } from '../files/offer-file.ts';
import { POOL_ACTIONS } from '../messages/messages.ts';
import { OwnPush } from '../notifications/own-push.ts';
import { PushSender } from '../notifications/push-sender.ts';
import { RemovalNotes } from '../pools/removal-notes.ts';
import { Search } from '../search/search.ts';
import { CopyWatch } from './copy-watch.ts';
import { FirstSyncState } from './first-sync.ts';
import { saveDraft } from './own-actions.ts';
import { ValueSync } from './value-sync.ts';

export interface OwnDevicesHost {
  /** Reads the new links of a pool's chain. */
  refreshPool(ref: Ref): void;
  /** The pools in which this device is online have changed. */
  onPoolsChanged(): void;
}

const timeShape = uint();

export class OwnDevices {
  readonly values: SharedValues;
  readonly pools: ConnectedPools;
  readonly firstSync: FirstSyncState;
  readonly copies: CopyWatch;
  readonly push: OwnPush;
  readonly search: Search;
  readonly files: OwnFiles;
  readonly followUp: RemovalFollowUp;
  readonly removalNotes: RemovalNotes;
  /** Here, so that they are loaded with the pools, and not with the first page. */
  readonly actions = { ...POOL_ACTIONS, sendText, offerFile, openFile };
  /** By pool (hex). */
  readonly #senders = new Map<string, PushSender>();
  readonly #core: Core;
  readonly #sync: ValueSync;
  readonly #suspensions: Suspensions;
  /** Listed pools (hex) that the nodes were asked for. */
  readonly #asked = new Set<string>();
  #cancelSeen: (() => void) | undefined;

  constructor(core: Core, host: OwnDevicesHost, account: Account) {
    const { platform, writer, session, rooms, mesh } = core;
    this.#core = core;
    this.values = new SharedValues({
      store: platform.store,
      writer,
      user: account.user,
      nowMs: () => session.nowMs(),
      onChanged: (section, keys, from) => this.#onValuesChanged(section, keys, from),
    });
    this.copies = new CopyWatch(core, account);
    this.push = new OwnPush(core);
    this.search = new Search(core);
    this.files = new OwnFiles(core, this.values, account.user);
    this.followUp = new RemovalFollowUp(core);
    const onStoreFailed = () => core.notify('bad', 'This device is full. Free some space.');
    this.removalNotes = new RemovalNotes(this.values, onStoreFailed);
    this.#suspensions = new Suspensions(core, () => {
      for (const room of rooms.values()) room.readMembers();
    });
    this.firstSync = new FirstSyncState(core, account);
    this.#sync = new ValueSync({
      values: this.values,
      onReceivedAll: () => {
        this.firstSync.onValuesReceived();
        void this.#openListedPools().catch(() => {});
      },
      onStoreFailed,
    });
    this.pools = new ConnectedPools({
      platform,
      session,
      rooms,
      mesh,
      refreshPool: host.refreshPool,
      awaits: (pool) => this.firstSync.awaits(pool),
      onChanged: host.onPoolsChanged,
    });
  }

  async load(): Promise<void> {
    await Promise.all([this.values.load(), this.firstSync.load(), this.files.load()]);
    await this.#suspensions.load();
  }

  /** The chain of a pool or user has grown. */
  onChainChanged(): void {
    this.#suspensions.onChainChanged();
    this.followUp.runSoon();
  }

  /** Resolves once no push is under way. */
  stop(): Promise<unknown> {
    this.#cancelSeen?.();
    this.followUp.stop();
    this.copies.stop();
    this.pools.stop();
    this.search.stop();
    this.files.stop();
    return Promise.all([this.push, ...this.#senders.values()].map((part) => part.stop()));
  }

  get quietHours(): QuietHours | undefined {
    return quietHoursOf(this.values);
  }

  get sharesSeen(): boolean {
    return sharesSeen(this.values);
  }

  shareSeen(isShared: boolean): Promise<void> {
    return setSharesSeen(this.values, isShared);
  }

  /** This device has written a text or offered a file. */
  onSent(room: PoolRoom, entryId: string): void {
    const sender = this.#senders.get(room.id) ?? new PushSender(this.#core, room.id);
    this.#senders.set(room.id, sender);
    sender.onSent(room, entryId);
  }

  /** Reads a pool whose chain is stored here. */
  async loadRoom(ref: Ref, account: Account): Promise<PoolRoom> {
    const values = new PoolValues(this.values, ref, account.device);
    const room = new PoolRoom(this.#core, ref, account, { values, suspensions: this.#suspensions });
    await room.load();
    // The device may have stopped before its history followed a deletion.
    void room.entries().then(() => this.files.forgetDeletedSoon());
    this.followUp.runSoon();
    this.push.updateSoon();
    return room;
  }

  /** Adds the exchange of values to a connection in the person's own pool. */
  addPeer(peer: Peer, handlers: PeerHandlers): PeerHandlers {
    for (const { isOwn, isMember, name, values } of this.#core.rooms.values()) {
      if (!isOwn) values.list(isMember, name).catch(() => {});
    }
    this.#markSeen(peer.device);
    this.files.compareLinks();
    this.#sync.addPeer(peer);
    return {
      ...handlers,
      onFrame: (frame, via) => {
        this.#sync.onFrame(peer, frame);
        handlers.onFrame(frame, via);
      },
      onControlDrained: () => {
        this.#sync.pump(peer);
        handlers.onControlDrained();
      },
      onClosed: () => {
        this.#sync.removePeer(peer);
        this.#markSeen(peer.device);
        handlers.onClosed();
      },
    };
  }

  /** To be called when a node is reached. From then on this device notes from time to time that it is online. */
  onOnline(): void {
    const { platform, session } = this.#core;
    const account = this.#core.account();
    this.#cancelSeen?.();
    if (account === undefined || !session.online) return;
    this.#markSeen(toHex(account.device));
    this.#cancelSeen = platform.clock.after(LAST_SEEN_INTERVAL_MS, () => this.onOnline());
    this.copies.start();
    this.pools.update();
    this.push.updateSoon();
  }

  /** When a device (hex) was last online, as far as the devices that have met since know. */
  lastSeenMs(device: string): number | undefined {
    return this.values.get('seen', device, timeShape);
  }

  /** Without a node, the clock of this device may be wrong. */
  #markSeen(device: string): void {
    const { session } = this.#core;
    if (session.online)
      this.values.set('seen', device, Math.floor(session.nowMs())).catch(() => {});
  }

  #onValuesChanged(section: string, keys: readonly string[], from: string | undefined): void {
    this.#sync.onChanged(section, keys, from);
    for (const room of this.#core.rooms.values()) {
      if (!room.values.isAmong(section, keys)) continue;
      room.valuesChanged();
      const draft = room.values.takeOverwrittenDraft();
      if (draft !== undefined) saveDraft(this.#core, room, draft).catch(() => {});
    }
    if (section === 'transfer' && from !== undefined) this.files.forgetDeletedSoon();
    if (section === 'keep') this.pools.update();
    if (section === LINKS_SECTION && from !== undefined) this.files.compareLinks();
    if (['notify', 'quiet', 'ignored'].includes(section)) this.push.updateSoon();
    this.#core.changed();
  }

  /** A node may lag, or leave a pool out of its list. The chain decides whether the person is a member. */
  async #openListedPools(): Promise<void> {
    for (const ref of listedPools(this.values)) {
      const id = toHex(ref[1]);
      if (this.#asked.size >= USER_POOLS_MAX) return;
      if (this.#core.rooms.has(id) || this.#asked.has(id)) continue;
      this.#asked.add(id);
      if ((await this.#core.chains.refreshPool(ref)) === 'ok') await this.#core.openPool(ref);
    }
  }
}
