import { notifyLevelShape, pushAddressShape, quietHoursShape } from '@rockpool/protocol/push';
import { failed, succeeded } from '../../base/result.ts';
import type { EngineContext, SignIn } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import type { BrowserSubscription, notifications } from './api.ts';
import { OwnPush } from './own-push.ts';
import { notifyLevelOf, PushRecords, quietHoursOf } from './push-records.ts';
import { PushSender } from './push-sender.ts';

/** The sections of the shared values that a `push` record repeats. */
const WISHES = ['notify', 'quiet', 'ignored'];

export function start(engine: EngineContext, { values }: SignIn): PartOf<typeof notifications> {
  const records = new WeakMap<PoolRoom, PushRecords>();
  const recordsOf = (room: PoolRoom) => records.get(room);
  const own = new OwnPush(engine, recordsOf);
  /** By pool (hex), because pending pushes must survive when new keys replace the room. */
  const senders = new Map<string, PushSender>();
  return {
    actions: {
      setQuietHours: async (hours) => {
        if (hours !== undefined && quietHoursShape(hours)) return failed('PROTOCOL_MALFORMED');
        await values.set('quiet', 'hours', hours);
        return succeeded();
      },
      clockAheadMs: () => succeeded(engine.platform.clock.nowMs() - engine.session.nowMs()),
      pushKey: async () => {
        const keys = await own.serverKeys();
        return keys === undefined ? failed('OFFLINE') : succeeded(keys.vapid);
      },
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
    pool: (room) => {
      records.set(room, new PushRecords(room));
      const sender = senders.get(room.id) ?? new PushSender(engine, room.id, recordsOf);
      senders.set(room.id, sender);
      return {
        actions: {
          setNotifyLevel: async (level) => {
            if (level !== undefined && notifyLevelShape(level)) return failed('PROTOCOL_MALFORMED');
            await values.set('notify', room.id, level);
            return succeeded();
          },
          receivePushed: async (wires) => {
            const wasOnline = engine.session.online;
            const { needsChains } = await room.peers.sync.receive(wires);
            return needsChains && !wasOnline ? failed('OFFLINE') : succeeded();
          },
        },
        view: () => {
          const notifyLevel = notifyLevelOf(room);
          return notifyLevel ? { notifyLevel } : {};
        },
        onOpened: () => own.updateSoon(),
        onPublished: () => sender.onPublished(room),
        onSent: (entryId) => sender.onSent(room, entryId),
      };
    },
    onOnline: () => own.updateSoon(),
    onValuesChanged: (section) => {
      if (WISHES.includes(section)) own.updateSoon();
    },
    // A command may end right after its message, so the engine waits for the last push.
    stop: () => Promise.all([own, ...senders.values()].map((part) => part.stop())),
  };
}

function isValid({ endpoint, zone, key, auth }: BrowserSubscription): boolean {
  const hasKeys = key.length === 65 && auth.length === 16;
  return hasKeys && pushAddressShape({ endpoint, zone }) === undefined;
}
