// [CHAT-11] In a new private chat, the partner's browsers have not published their push subscriptions yet. Looks those
// up in other pools that both people are in.

import { toHex } from '@rockpool/protocol';
import type { FeatureContext } from '../../engine/context.ts';
import { hasUnreadNamespace } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { NotifiedPool, PushRecords } from './push-records.ts';
import { type Target, targetsIn } from './push-targets.ts';

export type Targets = ReadonlyMap<string, Target>;

export interface BorrowedTargets {
  readonly targets: Targets;
  /** [PUSH-15] True if the pool from which `targets` come may have newer subscriptions in its mailbox or backup. */
  readonly isBehind: boolean;
}

/** Returns a chat partner's id (in hex) if they have not joined, or one of their devices has written nothing yet. */
export function unheardPartner({ authors, members, rules, programs, userId, deps }: OpenPool) {
  if (members.invitee !== undefined)
    return rules.current.history === 'all' ? toHex(members.invitee.entry.user[1]) : undefined;
  const partner = authors.chatPeople?.find((it) => it !== userId);
  const isUnheard = (id: string) =>
    members.deviceInUse(id, deps.session.nowMs()) === id &&
    Object.keys(programs.view(id)).length === 0;
  const devices = [
    ...(members
      .all()
      .get(partner ?? '')
      ?.devices.keys() ?? []),
  ];
  return devices.some(isUnheard) ? partner : undefined;
}

export function borrowTargets(
  { pools, openPools, sleep }: FeatureContext,
  recordsOf: (openPool: OpenPool) => PushRecords | undefined,
  chat: NotifiedPool,
): Promise<BorrowedTargets> {
  const partner = unheardPartner(chat.openPool);
  const shared = [...pools.values()].filter(
    (it) =>
      it.isMember &&
      it.id !== chat.openPool.id &&
      it.view().members.some(({ userId }) => userId === partner),
  );
  const best = shared.find((it) => it.view().mailbox?.isOn) ?? shared[0];
  return sleep.whileOpen(best ? [best.id] : [], () => {
    const [own] = targetsIn(chat.openPool, chat.records).values();
    const level = own?.wishes.level ?? 'all';
    const targets = new Map<string, Target>();
    for (const openPool of shared.flatMap(({ id }) => openPools.get(id) ?? [])) {
      const records = recordsOf(openPool);
      for (const [key, target] of records ? targetsIn(openPool, records) : []) {
        const { member, wishes, deviceId } = target;
        const hasTold = !chat.openPool.members.invitee && chat.records.of(deviceId);
        // If several pools know the browser, the one with the newest notification settings is used, because it has the
        // most complete list of blocked people.
        const isNewest = wishes.version > (targets.get(key)?.wishes.version ?? -1);
        if (member.userId === partner && !hasTold && isNewest)
          targets.set(key, { ...target, wishes: { ...wishes, level } });
      }
    }
    const read = best && openPools.get(best.id);
    read?.activate();
    return { targets, isBehind: read !== undefined && hasUnreadNamespace(read) };
  });
}
