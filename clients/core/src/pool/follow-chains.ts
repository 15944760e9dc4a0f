// Updates an open pool when its own chain or a member's chain has grown or forked.

import { equalRefs, type Ref, toHex } from '@rockpool/protocol';
import { newestState } from '../identity/chains/stored-chain.ts';
import { DEFAULT_RULES } from '../view/default-rules.ts';
import type { PoolInstance } from './pool-instance.ts';

export function onPoolChainChanged(openPool: PoolInstance): void {
  const { deps, ref, members, entries, rules, authors, logs } = openPool;
  const chain = deps.chains.pool(ref);
  if (chain === undefined) return;
  const before = members.state;
  const changed = members.poolChanged(newestState(chain));
  entries.addChainEntries(chain, openPool.isLoading);
  // When the owners change, edits, reactions and other relations are evaluated again, because the pool's settings may
  // let only owners write or confirm messages.
  if (rules.current !== DEFAULT_RULES && !authors.hasSameOwnersSince(before))
    entries.aggregations.outdateAll();
  logs.chainChanged();
  onMembersChanged(openPool, changed);
}

export function onUserChainChanged(openPool: PoolInstance, user: Ref): void {
  const { ref, members, logs } = openPool;
  if (equalRefs(user, ref)) onPoolChainChanged(openPool);
  else if (members.userChanged(user)) onMembersChanged(openPool, [toHex(user[1])]);
  const devices = [...(members.all().get(toHex(user[1]))?.devices ?? [])];
  if (devices.some(([id, { revocation }]) => revocation?.isShutOut || members.isRenewedTwice(id)))
    logs.onDevicesEnded();
}

/** Reads all members again, because chains may have grown while the pool was being loaded. */
export function readMembers(openPool: PoolInstance): void {
  onPoolChainChanged(openPool);
  const all = openPool.members.all();
  for (const { entry } of all.values()) openPool.members.userChanged(entry.user);
  onMembersChanged(openPool, [...all.keys()]);
}

function onMembersChanged(openPool: PoolInstance, users: readonly string[]): void {
  for (const user of users) openPool.memberChanged(user);
  openPool.entries.onMembersChanged(users);
  const devices = users.flatMap((id) => [
    ...(openPool.members.all().get(id)?.devices.keys() ?? []),
  ]);
  openPool.deps.mesh.updateConnections(openPool.ref, devices);
  openPool.removals.onMembersChanged();
  openPool.review.update();
  openPool.events.emit('membersChanged');
  openPool.topics.onMembersChanged();
  openPool.changed();
}
