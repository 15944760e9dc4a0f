// [PUSH-13] Lists the browsers that a push can wake: those of the other members and, in "My devices", the person's
// other browsers.

import { type Ref, toHex } from '@rockpool/protocol';
import type { Push } from '@rockpool/protocol/push';
import type { PoolDevice } from '../../pool/members/members.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { MemberView } from '../../view/pool.ts';
import type { PushRecord, PushRecords } from './push-records.ts';
import { withNewestSettings } from './push-records.ts';

export interface Target {
  /** `record` is from this pool. A node can decrypt the record's push address only in a request for this pool. */
  readonly pool: Ref;
  /** The device, with the id that it had when it wrote `record`. A node needs that id to decrypt the push address. */
  readonly writer: PoolDevice;
  readonly record: Pick<PushRecord, 'target'>;
  readonly wishes: Pick<PushRecord, 'version' | 'level' | 'rules'>;
  /** [PER-14] A fixed push, encrypted in advance. It is sent if this device does not know the target's subscription. */
  readonly prepared?: Push;
  readonly member: MemberView;
  /** This is the device's newest id (in hex), after all key renewals. */
  readonly deviceId: string;
  readonly isExpired: boolean;
  readonly seemsOnline: boolean;
}

/** The targets are keyed by member and subscription, which stay the same when a browser gets new keys or signs in again. */
export function targetsIn(openPool: OpenPool, records: PushRecords): ReadonlyMap<string, Target> {
  const targets = new Map<string, Target>();
  for (const member of records.size > 0 ? openPool.view().members : []) {
    if (member.isMe && !openPool.isOwn) continue;
    const browsers = browsersOf(openPool, records, member.userId);
    const all = browsers.map(({ record }) => record);
    for (const { deviceId, writer, record } of browsers) {
      if (record.target === undefined || deviceId === openPool.deviceId) continue;
      const { path = 'offline' } = member.devices.find((it) => it.deviceId === deviceId) ?? {};
      const seemsOnline = path !== 'offline' && !openPool.away.has(deviceId);
      const state = { isExpired: !openPool.device(deviceId), seemsOnline, pool: openPool.ref };
      const target = { deviceId, writer, record, member, wishes: withNewestSettings(record, all) };
      targets.set(`${member.userId}/${toHex(record.target.key)}`, { ...target, ...state });
    }
  }
  return targets;
}

/** Returns the newest record of each of the user's devices that is not revoked, in the order of the user's chain. */
function browsersOf({ members }: OpenPool, records: PushRecords, user: string) {
  const newest = new Map<string, { deviceId: string; writer: PoolDevice; record: PushRecord }>();
  for (const [id, writer] of members.all().get(user)?.devices ?? []) {
    const record = records.of(id);
    if (record === undefined) continue;
    const deviceId = members.newestId(id);
    const hasEnded = (it: string) => members.isRemoved(it) || members.device(it)?.revocation;
    if (!hasEnded(id) && !hasEnded(deviceId)) newest.set(deviceId, { deviceId, writer, record });
  }
  return [...newest.values()];
}
