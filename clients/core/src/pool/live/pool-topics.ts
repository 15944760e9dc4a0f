// Connects a pool's live topics (real-time features such as broadcasts) to its members, settings and connections.

import type { Ref } from '@rockpool/protocol';
import { toHex } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { Scope } from '../../base/scope.ts';
import { Soon } from '../../base/soon.ts';
import { letsWrite } from '../../view/default-rules.ts';
import type { IgnoredPeople } from '../members/ignored-people.ts';
import type { Members } from '../members/members.ts';
import type { RecordAuthors } from '../members/record-authors.ts';
import type { PoolInstanceDeps } from '../pool-instance-deps.ts';
import type { Rules } from '../rules/rules.ts';
import { Topics } from './topics.ts';

interface PoolForTopics {
  readonly deps: PoolInstanceDeps;
  readonly scope: Scope;
  readonly ref: Ref;
  readonly deviceId: string;
  readonly members: Members;
  readonly authors: RecordAuthors;
  readonly rules: Rules;
  readonly ignored: IgnoredPeople;
  changed(): void;
}

export function createTopics(openPool: PoolForTopics): Topics {
  const { deps, scope, ref, members, authors, rules, ignored, changed } = openPool;
  const { clock, random, crypto } = scope.platform;
  const userOf = (device: string) => authors.userOf(device) ?? '';
  const isOwner = (device: string) =>
    members.isOwn || members.all().get(userOf(device))?.entry.role === 'owner';
  return new Topics({
    ...{ scope, clock, random, crypto, isOwner, changed },
    log: logOf(deps.platform, 'live'),
    pool: ref[1],
    self: openPool.deviceId,
    sign: (message) => deps.sign(message),
    serverMs: () => deps.session.nowMs(),
    device: (id) => members.activeDevice(id, deps.session.nowMs()),
    isReachable: (device) => deps.mesh.isReachable(toHex(ref[1]), device),
    mayWrite: (device) => letsWrite(rules.current, userOf(device)) || isOwner(device),
    whyUnwritable: () =>
      rules.current.silenced?.includes(userOf(openPool.deviceId))
        ? 'POOL_SILENCED'
        : 'POOL_OWNERS_WRITE',
    isBlocked: (device) => ignored.isBlocked(userOf(device)),
    relayQuota: deps.relayQuota,
    // The update is deferred, because the mesh may be in the middle of another update.
    onWantedChanged: new Soon(clock, 0, () => deps.mesh.updateConnections(ref)).request,
  });
}
