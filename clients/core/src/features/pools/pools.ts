// Connects the actions for pools, their members and their rules to the engine, and tells the person when they are
// removed or made an owner.

import { equalBytes, oneOf, POOL_NAME_BYTES_MAX, toCleanLine, toHex } from '@rockpool/protocol';
import { succeeded } from '../../base/result.ts';
import { nameFailure } from '../../base/text/name-failure.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { AsyncActionResult, DevicePluginOf } from '../../engine/feature.ts';
import { leftPoolAtMs } from '../../engine/left-pools.ts';
import { membershipChange } from '../../pool/members/membership-change.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { parseRule } from '../../pool/rules/rules.ts';
import type { PoolRules } from '../../view/pool.ts';
import type { pools } from './api.ts';
import { failed } from './api.ts';
import { createInvite, createPool } from './create.ts';
import { invitedNamesOf } from './invited-names.ts';
import { SECOND_OWNER_FROM_MEMBERS } from './limits.ts';
import { RemovalNotices } from './removal-notices.ts';
import {
  endMembership,
  isOnlyOwner,
  removeWithMessages,
  setRole,
  withdrawInvite,
} from './revoke-access.ts';
import { say } from './texts.ts';

declare module '../../pool/sleep/summary.ts' {
  interface Memos {
    readonly pools: { readonly hasLeft: boolean };
  }
}

/** This section of the shared values lists the pools in which the person has declined to choose a second owner. */
const SOLE_OWNER_SECTION = 'sole';
const soleSchema = oneOf(1);

export function start(
  engine: FeatureContext,
  { values }: SignIn,
): DevicePluginOf<typeof pools, OpenPool> {
  const notices = new RemovalNotices(values, (cause) =>
    engine.fail('A removal was not noted.', cause),
  );
  const naming = new Map<string, string>();
  const left = new Set<string>();
  const invited = invitedNamesOf(engine);
  return {
    load: () => invited.load(),
    actions: {
      createPool: (typed) => {
        // An empty name is allowed, because a pool without a name shows a generated one.
        const name = toCleanLine(typed);
        return (
          (name !== '' && nameFailure(name, POOL_NAME_BYTES_MAX)) ||
          createPool(engine, name, undefined, naming)
        );
      },
      declineSecondOwner: (poolId) => {
        if (!engine.pools.has(poolId)) return;
        values
          .set(SOLE_OWNER_SECTION, poolId, 1)
          .catch((cause) => engine.fail('An answer was not stored.', cause));
      },
      dismissRemoval: (poolId) => notices.dismiss(poolId),
    },
    me: () => {
      const removedFrom = notices.all().filter(({ poolId }) => !engine.pools.get(poolId)?.isMember);
      return {
        ...(removedFrom.length > 0 && { removedFrom }),
        ...(left.size > 0 && { leftPoolIds: [...left] }),
      };
    },
    onAsleep: ({ id, summary }) => {
      if (summary?.memos.pools?.hasLeft) left.add(id);
    },
    pool: (openPool, summary) => {
      let wasMember = summary?.isMember ?? openPool.isMember;
      let wasOwner = summary ? summary.view.role === 'owner' : openPool.isOwner;
      const asksForOwner = () =>
        openPool.isOwner &&
        openPool.members.all().size >= SECOND_OWNER_FROM_MEMBERS &&
        values.get(SOLE_OWNER_SECTION, openPool.id, soleSchema) === undefined &&
        isOnlyOwner(engine, openPool, openPool.userId);
      openPool.events.on('published', ({ hasInventedName }) => {
        if (!hasInventedName) invited.forget(openPool.id);
      });
      openPool.events.on('membersChanged', () => {
        if (leftPoolAtMs(openPool) === undefined) left.delete(openPool.id);
        else left.add(openPool.id);
        if (openPool.isOwner && !wasOwner) notifyOfOwnership(engine, openPool);
        wasOwner = openPool.isOwner;
        if (wasMember === openPool.isMember) return;
        wasMember = openPool.isMember;
        if (openPool.isMember) notices.dismiss(openPool.id);
        else {
          invited.forget(openPool.id);
          notifyOfRemoval(engine, openPool, notices);
        }
      });
      return {
        summary: () => ({ memos: { pools: { hasLeft: left.has(openPool.id) } } }),
        actions: {
          renamePool: (name) => renamePool(openPool, name),
          invite: (uses, days) => createInvite(engine, openPool, { uses, days }),
          withdrawInvite: (inviteId) => withdrawInvite(engine, openPool, inviteId),
          endMembership: (userId) => endMembership(engine, openPool, userId),
          removeWithMessages: (userId) => removeWithMessages(engine, openPool, userId),
          setSilenced: (userId, isSilenced) => setSilenced(openPool, userId, isSilenced),
          setRole: (userId, role) => setRole(engine, openPool, userId, role),
          setRules: (rules) => setRules(openPool, rules),
          setKeptDaysHere: (days) => setKeptDaysHere(openPool, days),
        },
        view: ({ hasInventedName }) => {
          const [name, invitedAs] = hasInventedName
            ? [naming.get(openPool.id), invited.of(openPool.id)]
            : [];
          return {
            ...(name ? { name, hasInventedName: false } : invitedAs && { invitedAs }),
            ...(asksForOwner() && { asksForOwner: true }),
          };
        },
      };
    },
  };
}

async function renamePool(openPool: OpenPool, typed: string): AsyncActionResult {
  if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
  const name = toCleanLine(typed);
  const failure = nameFailure(name, POOL_NAME_BYTES_MAX);
  if (failure !== undefined) return failure;
  if (name !== openPool.rules.name)
    await openPool.writeSecond('setting', { v: 1, key: 'name', value: name });
  return succeeded();
}

async function setSilenced(
  openPool: OpenPool,
  userId: string,
  isSilenced: boolean,
): AsyncActionResult {
  if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
  const role = openPool.members.all().get(userId)?.entry.role;
  if (role === undefined) return failed('CHAIN_UNKNOWN');
  if (role === 'owner' && isSilenced) return failed('MEMBER_IS_OWNER');
  if (isSilenced === (openPool.rules.current.silenced?.includes(userId) ?? false))
    return succeeded();
  const value = `${userId} ${isSilenced ? 'on' : 'off'}`;
  await openPool.writeSecond('setting', { v: 1, key: 'silence', value });
  return succeeded();
}

async function setRules(openPool: OpenPool, rules: Partial<PoolRules>): AsyncActionResult {
  if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
  const current = new Map(Object.entries(openPool.rules.current));
  const changes = Object.entries(rules).filter(([key, value]) => value !== current.get(key));
  if (!changes.every(([key, value]) => parseRule(key, `${value}`))) return failed('RULE_REFUSED');
  for (const [key, value] of changes) {
    await openPool.writeSecond('setting', { v: 1, key, value: `${value}` });
  }
  return succeeded();
}

async function setKeptDaysHere(openPool: OpenPool, days: number): AsyncActionResult {
  if (parseRule('keptDays', `${days}`) === undefined) return failed('RULE_REFUSED');
  await openPool.keeping.setDaysHere(days);
  return succeeded();
}

/** Returns the newest change of this person's membership, if somebody else made it. */
function changeByOther(engine: FeatureContext, openPool: OpenPool) {
  const [, user] = openPool.self.user;
  const chain = engine.chains.pool(openPool.ref);
  const last = chain?.entries
    .map((_, seq) => membershipChange(chain, seq))
    .findLast((change) => change !== undefined && equalBytes(change.user, user));
  if (last === undefined || equalBytes(last.author, user)) return undefined;
  const { name } = openPool.people.person(toHex(last.author));
  return {
    name,
    pool: openPool.view().name,
    seq: last.seq,
    timeMs: chain?.entries[last.seq]?.time ?? 0,
  };
}

function notifyOfOwnership(engine: FeatureContext, openPool: OpenPool): void {
  const change = changeByOther(engine, openPool);
  if (change) engine.notify('info', say('madeOwner', { name: change.name, pool: change.pool }));
}

/** Tells the person if somebody else has removed them, because the pool disappears from their list. */
function notifyOfRemoval(
  engine: FeatureContext,
  openPool: OpenPool,
  notices: RemovalNotices,
): void {
  const end = changeByOther(engine, openPool);
  if (end === undefined) return;
  const { name, pool, seq, timeMs } = end;
  engine.notify('info', say('removed', { name, pool }));
  notices.add({ poolId: openPool.id, pool, by: name, timeMs }, seq);
}
