// Connects notifications to the engine: their settings, this browser's push subscription, and the pushes that each pool
// sends.

import { notifyLevelSchema, pushAddressSchema, quietHoursSchema } from '@rockpool/protocol/push';
import { logOf } from '../../base/log.ts';
import { failed, succeeded } from '../../base/result.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { AsyncActionResult, DevicePluginOf, PoolPluginOf } from '../../engine/feature.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Aggregator } from '../../pool/relations/aggregate-entry.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import type { BrowserSubscription, notifications } from './api.ts';
import { borrowTargets } from './borrowed-targets.ts';
import { JoinPush } from './join-push.ts';
import { NotifyClient } from './notify-client.ts';
import { OwnPush, silencedFor } from './own-push.ts';
import { pushToOwner } from './owner-push.ts';
import { hasNoRecordsFromOthers, preparedTargets, pushRecordsOf } from './prepared-pushes.ts';
import { pushToSelf } from './push-bodies.ts';
import { prepareKeys } from './push-keys.ts';
import { type NotifiedPool, notifyLevelOf, PushRecords, quietHoursOf } from './push-records.ts';
import { PushSender } from './push-sender.ts';

/** A `push` record includes the settings in these sections of the shared values, so it is updated when they change. */
const NOTIFY_SETTING_SECTIONS = ['notify', 'quiet', 'ignored'];

const NOTIFY = relationKind('notify', { read: () => true, countsUnconfirmed: true });
/** [PUSH-19] Flags the messages in "My devices" that should notify the person, such as those sent by a program. */
const OWN_POOL_AGGREGATOR: Aggregator = {
  relations: [NOTIFY],
  fields: ['notifiesMe'],
  aggregate: ({ relations }) => (relations.some(NOTIFY.has) ? { notifiesMe: true } : {}),
};

declare module '../../pool/sleep/summary.ts' {
  interface Memos {
    readonly notifications: { readonly basis: string | undefined; readonly hasJoinPush: boolean };
  }
}

export function start(
  engine: FeatureContext,
  { values, scope, personKeys }: SignIn,
): DevicePluginOf<typeof notifications, OpenPool> {
  const recordsOf = (openPool: OpenPool) => pushRecordsOf.get(openPool);
  const borrow = async (pool: NotifiedPool) => {
    const { openPool } = pool;
    const borrowed = await borrowTargets(engine, recordsOf, pool);
    if (borrowed.targets.size > 0 || !hasNoRecordsFromOthers(openPool)) return borrowed;
    const prepared = await personKeys.preparedPushes(openPool.ref);
    return { ...borrowed, targets: preparedTargets(openPool, prepared) };
  };
  const client = new NotifyClient(engine);
  const own = new OwnPush(engine, scope, client, recordsOf);
  /** The senders are keyed by pool id (in hex), because pending pushes must survive when the pool is reopened with new keys. */
  const senders = new Map<string, PushSender>();
  const tellSenders = () => {
    for (const sender of senders.values()) sender.onPoolChanged();
  };
  return {
    actions: {
      setQuietHours: async (hours) => {
        if (hours !== undefined && quietHoursSchema(hours)) return failed('PROTOCOL_MALFORMED');
        await values.set('quiet', 'hours', hours);
        return succeeded();
      },
      clockAheadMs: () => succeeded(engine.platform.clock.nowMs() - engine.session.nowMs()),
      pushKey: async () => {
        const keys = await client.serverKeys();
        return keys === undefined ? failed('OFFLINE') : succeeded(keys.vapid);
      },
      hasPushEnded: async (endpoint) => succeeded(await client.hasEnded(endpoint)),
      sendTestPush: () => sendTestPush(engine, client),
      setPushSubscription: async (subscription) => {
        if (subscription && !isValid(subscription)) return failed('PROTOCOL_MALFORMED');
        await own.subscribe(subscription);
        return succeeded();
      },
    },
    me: () => {
      const quietHours = quietHoursOf(values);
      return quietHours ? { quietHours } : {};
    },
    pool: (openPool, summary) => {
      own.onOpening(openPool, summary?.memos.notifications?.basis);
      const pool = { openPool, records: new PushRecords(openPool) };
      pushRecordsOf.set(openPool, pool.records);
      const sender = senders.get(openPool.id) ?? new PushSender(engine, client, pool, borrow);
      senders.set(openPool.id, sender);
      return poolPlugin(pool, { values, own, sender, client, tellSenders });
    },
    onAsleep: ({ id }) => {
      void senders.get(id)?.scope.close();
      senders.delete(id);
    },
    onOnline: () => {
      for (const { id, summary } of engine.pools.values())
        if (summary?.memos.notifications?.hasJoinPush) engine.sleep.outdate(id);
      own.updateSoon();
      for (const sender of senders.values()) sender.tryNow();
    },
    onValuesChanged: (section) => {
      if (NOTIFY_SETTING_SECTIONS.includes(section)) own.updateSoon();
      if (section === 'quiet') for (const id of engine.pools.keys()) engine.sleep.outdate(id);
    },
    // A CLI command may exit right after sending a message, so stopping waits for the pending pushes.
    stop: () => Promise.all([...senders.values()].map((sender) => sender.scope.close())),
  };
}

async function sendTestPush(
  engine: FeatureContext,
  client: NotifyClient,
): AsyncActionResult<'gone' | 'taken' | 'noPool'> {
  const keys = await client.serverKeys();
  if (keys === undefined) return failed('OFFLINE');
  for (const openPool of engine.openPools.values()) {
    const known = openPool.isMember && pushRecordsOf.get(openPool);
    const push = known && (await pushToSelf({ openPool, records: known }, 'test'));
    if (!push) continue;
    const gone = await client.post(openPool.ref, { pushes: [push] }, keys);
    return gone ? succeeded(gone.length > 0 ? 'gone' : 'taken') : failed('OFFLINE');
  }
  return succeeded('noPool');
}

interface PoolPushDeps extends Pick<SignIn, 'values'> {
  readonly own: OwnPush;
  readonly sender: PushSender;
  readonly client: NotifyClient;
  readonly tellSenders: () => void;
}

function poolPlugin(
  pool: NotifiedPool,
  { values, own, sender, client, tellSenders }: PoolPushDeps,
): PoolPluginOf<typeof notifications> {
  const { openPool } = pool;
  const joinPush = new JoinPush(client, pool);
  let silenced = '';
  openPool.events.on('caughtUp', () => {
    sender.tryNow();
    tellSenders();
  });
  openPool.events.on('awayChanged', () => sender.onPublished());
  openPool.events.on('hidden', () => {
    own.hurry();
    sender.tryNow();
  });
  openPool.events.on('opened', () => sender.onOpened(pool));
  openPool.events.on('active', () => own.updateSoon());
  openPool.events.on('published', () => {
    sender.onPublished();
    tellSenders();
    joinPush.update();
    const before = silenced;
    silenced = silencedFor(openPool).join();
    if (silenced !== before && !openPool.isPassive) own.updateSoon();
  });
  openPool.events.on('madeOwner', (userId, waitUntil) => {
    const log = logOf(openPool.deps.platform, 'notifications');
    waitUntil(pushToOwner(client, pool, userId).catch(log.warning('A new owner has got no push.')));
  });
  openPool.events.on('typing', () => void prepareKeys(pool, client));
  openPool.events.on('sending', (written) => sender.onSending(written));
  openPool.events.on('revising', (entry, written) => sender.onRevising(entry, written));
  openPool.events.on('sent', (entryId, isUnpushed) => {
    if (!isUnpushed) sender.onSent(entryId);
  });
  return {
    ...(openPool.isOwn && { aggregator: OWN_POOL_AGGREGATOR }),
    actions: {
      setNotifyLevel: async (level) => {
        if (level !== undefined && notifyLevelSchema(level)) return failed('PROTOCOL_MALFORMED');
        await values.set('notify', openPool.id, level);
        return succeeded();
      },
      receivePushed: async (wires) => {
        const wasOnline = openPool.deps.session.online;
        const { needsChains } = await openPool.peers.sync.receive(wires);
        return needsChains && !wasOnline ? failed('OFFLINE') : succeeded();
      },
    },
    view: () => {
      const notifyLevel = notifyLevelOf(openPool);
      const { unpushed } = sender;
      return { ...(notifyLevel && { notifyLevel }), ...(unpushed.length > 0 && { unpushed }) };
    },
    hasUnsent: () => sender.hasUnsent,
    hasWork: () => sender.hasWork || own.isPending,
    summary: () => ({
      memos: { notifications: { basis: own.basisIn(openPool), hasJoinPush: joinPush.isUploaded } },
    }),
  };
}

function isValid({ endpoint, zone, key, auth }: BrowserSubscription): boolean {
  const hasKeys = key.length === 65 && auth.length === 16;
  return hasKeys && pushAddressSchema({ endpoint, zone }) === undefined;
}
