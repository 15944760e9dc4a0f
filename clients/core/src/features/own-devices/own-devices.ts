// Connects what a person's own devices share to the engine: values, drafts, the clipboard, last-seen times and the
// first sync.

import type { ServerFrame } from '@rockpool/protocol';
import { equalBytes, toHex, USER_POOLS_MAX, uint } from '@rockpool/protocol';
import type { Log } from '../../base/log.ts';
import { logOf } from '../../base/log.ts';
import { failed } from '../../base/result.ts';
import type { Scope } from '../../base/scope.ts';
import { joined, textIn } from '../../base/text/wording.ts';
import { FREE_SPACE } from '../../base/texts.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { DevicePluginOf, PoolPluginOf } from '../../engine/feature.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { PluginPeerHandlers } from '../../pool/pool-plugin.ts';
import { listedPools } from '../../pool/pool-values.ts';
import type { Me, OwnDeviceView } from '../../view/account.ts';
import type { PoolView } from '../../view/pool.ts';
import type { ownDevices } from './api.ts';
import { CLIPBOARD_AGGREGATOR, SharedClipboard } from './clipboard.ts';
import { CopyWatch } from './copy-watch.ts';
import { Drafts } from './drafts.ts';
import { FirstSyncState } from './first-sync.ts';
import { LAST_SEEN_INTERVAL_MS, WRITER_SEEN_STEP_MS } from './limits.ts';
import { saveDraft } from './own-pool.ts';
import { ValueSync } from './value-sync.ts';

const timeSchema = uint();

export function start(
  engine: FeatureContext,
  signIn: SignIn,
): DevicePluginOf<typeof ownDevices, OpenPool> {
  return new OwnDevices(engine, signIn);
}

class OwnDevices implements DevicePluginOf<typeof ownDevices, OpenPool> {
  readonly actions = { stopWaiting: () => this.#firstSync.end() };
  readonly #engine: FeatureContext;
  readonly #scope: Scope;
  readonly #values: SharedValues;
  readonly #log: Log;
  readonly #firstSync: FirstSyncState;
  readonly #copyWatch: CopyWatch;
  readonly #sync: ValueSync;
  /** The ids (in hex) of the pools whose chains `#openListedPools` has requested from the nodes. */
  readonly #requestedPools = new Set<string>();
  #isListDue = false;
  #cancelSeen: (() => void) | undefined;

  constructor(engine: FeatureContext, { account, values, scope }: SignIn) {
    this.#engine = engine;
    this.#scope = scope;
    this.#values = values;
    this.#log = logOf(engine.platform, 'own-devices');
    this.#copyWatch = new CopyWatch(engine, scope, account);
    this.#firstSync = new FirstSyncState(engine, account);
    this.#sync = new ValueSync({
      values,
      onReceivedAll: () => {
        this.#firstSync.onValuesReceived();
        this.#isListDue = true;
        this.#openListedPoolsIfDue();
      },
      onStoreFailed: () =>
        engine.notify('bad', joined(textIn(failed('STORE_FULL').error, 'message'), FREE_SPACE)),
    });
  }

  load(): Promise<void> {
    return this.#firstSync.load();
  }

  me({ devices, expiredDevices, wording, restore }: Me): Partial<Me> {
    const [firstSync, copyWarning] = [
      this.#firstSync.check(restore ?? {}),
      this.#copyWatch.warning,
    ];
    const hasUnopened = [...this.#engine.pools.values()].some((it) => it.summary?.isUnopened);
    return {
      ...(firstSync && { firstSync }),
      ...((this.#firstSync.isReadingPools || hasUnopened) && { isReadingPools: true }),
      ...(copyWarning && {
        copyWarning: copyWarning.english,
        wording: { ...wording, copyWarning: copyWarning.wording },
      }),
      devices: devices.map((it) => this.#withLastSeen(it)),
      ...(expiredDevices && { expiredDevices: expiredDevices.map((it) => this.#withLastSeen(it)) }),
    };
  }

  #withLastSeen(device: OwnDeviceView): OwnDeviceView {
    const lastSeenMs = this.#values.get('seen', device.deviceId, timeSchema);
    return device.online || lastSeenMs === undefined ? device : { ...device, lastSeenMs };
  }

  pool(openPool: OpenPool): PoolPluginOf<typeof ownDevices> {
    const drafts = new Drafts(openPool);
    const clipboard = openPool.isOwn ? new SharedClipboard(this.#engine, openPool) : undefined;
    /**
     * These entries were last scanned for last-seen times. Remembering them saves most scans, because a change in any
     * pool publishes the views of all pools.
     */
    let marked: PoolView['entries'] | undefined;
    openPool.events.on('valuesChanged', () => {
      const draft = drafts.takeOverwrittenDraft();
      if (draft !== undefined)
        this.#log.spawn(
          saveDraft(this.#engine, openPool, draft),
          'A replaced draft was not saved.',
        );
    });
    openPool.events.on('published', ({ draft, entries }) => {
      if (entries !== marked && this.#updateLastSeenFromMessages(entries)) marked = entries;
      clipboard?.deleteOutdated();
      if (draft === undefined)
        this.#log.spawn(
          drafts.endSentDraft(entries),
          'The draft of a sent message was not deleted.',
        );
    });
    return {
      ...(clipboard && { aggregator: CLIPBOARD_AGGREGATOR }),
      actions: {
        copyText: async (text) => (await clipboard?.copy(text)) ?? failed('CHAIN_UNKNOWN'),
        readClipboard: async () => (await clipboard?.read()) ?? failed('CHAIN_UNKNOWN'),
        shareDraft: (text, replyTo) => drafts.share(openPool.view(), text, replyTo),
      },
      view: ({ entries }) => drafts.view(entries),
      isLacking: () => this.#firstSync.awaits(openPool.id),
      onPeer: (peer) => (openPool.isOwn ? this.#addPeer(peer) : undefined),
      onLeft: () => Promise.all([drafts.erase(), openPool.values.list(false)]),
    };
  }

  /** Adds the exchange of shared values to a connection in the person's own pool. */
  #addPeer(peer: Peer): PluginPeerHandlers {
    for (const { isOwn, isMember, name, values } of this.#engine.pools.values()) {
      if (!isOwn) this.#log.spawn(values.list(isMember, name), 'A pool was not listed.');
    }
    this.#markSeen(peer.device);
    this.#sync.addPeer(peer);
    return {
      onFrame: (frame) => this.#sync.onFrame(peer, frame),
      onControlDrained: () => this.#sync.pump(peer),
      onClosed: () => {
        this.#sync.removePeer(peer);
        this.#markSeen(peer.device);
      },
    };
  }

  onNewDevice(): void {
    this.#firstSync.begin();
  }

  onPoolsRead(): void {
    this.#firstSync.onPoolsRead();
    this.#openListedPoolsIfDue();
  }

  /**
   * A new device first opens the pools that its node reports, because those are queued and open gradually. Only then
   * does it open any others that the person's devices have listed in the shared values.
   */
  #openListedPoolsIfDue(): void {
    if (!this.#isListDue || this.#firstSync.isReadingPools) return;
    this.#isListDue = false;
    this.#log.spawn(this.#openListedPools(), 'A listed pool was not opened.');
  }

  /** Records that this device is online, and repeats that every LAST_SEEN_INTERVAL_MS. */
  onOnline(): void {
    const { session } = this.#engine;
    const account = this.#engine.account();
    this.#cancelSeen?.();
    if (account === undefined || !session.online) return;
    this.#markSeen(toHex(account.device));
    this.#cancelSeen = this.#scope.after(LAST_SEEN_INTERVAL_MS, () => this.onOnline());
    this.#copyWatch.start();
  }

  onServerFrame(frame: ServerFrame): void {
    const self = this.#engine.account()?.device;
    if (frame.type === 'signal' && self && equalBytes(frame.from, self))
      this.#copyWatch.onSignal(frame.body);
  }

  onValuesChanged(section: string, keys: readonly string[], from: string | undefined): void {
    this.#sync.onChanged(section, keys, from);
  }

  /** Nothing is recorded while offline, because without a node this device's clock may be wrong. */
  #markSeen(device: string): void {
    const { session } = this.#engine;
    if (!session.online) return;
    const marking = this.#values.set('seen', device, Math.floor(session.nowMs()));
    this.#log.spawn(marking, 'It was not noted that a device is online.');
  }

  /**
   * Updates last-seen times from messages, so that devices that are never online together still hear of each other.
   * Returns false if one of the person's messages is dated in the future.
   */
  #updateLastSeenFromMessages(entries: PoolView['entries']): boolean {
    const nowMs = this.#engine.session.nowMs();
    for (const { kind, mine, deviceId, timeMs } of entries) {
      if (!mine || (kind !== 'text' && kind !== 'file') || timeMs > nowMs) continue;
      if (timeMs < this.#values.version('seen', deviceId) + WRITER_SEEN_STEP_MS) continue;
      const marking = this.#values.raise('seen', deviceId, timeMs, timeMs);
      this.#log.spawn(marking, 'It was not noted that a device has written.');
    }
    return entries.every(({ mine, timeMs }) => !mine || timeMs <= nowMs);
  }

  /**
   * Opens the pools that the person's devices have listed, because a node may lag or omit a pool from its list. The
   * chain decides whether the person is a member.
   */
  async #openListedPools(): Promise<void> {
    const engine = this.#engine;
    for (const ref of listedPools(this.#values)) {
      const id = toHex(ref[1]);
      if (this.#requestedPools.size >= USER_POOLS_MAX) return;
      if (engine.pools.has(id) || this.#requestedPools.has(id)) continue;
      this.#requestedPools.add(id);
      if ((await engine.chains.refreshPool(ref)) === 'ok') await engine.openPool(ref);
    }
  }
}
