import { equalBytes, oneOf, POOL_NAME_BYTES_MAX, toCleanLine, toHex } from '@rockpool/protocol';
import { succeeded } from '../../base/result.ts';
import { nameFailure } from '../../base/text/name-failure.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { Acted, PartOf } from '../../engine/feature.ts';
import { leftAtMs } from '../../engine/left-pools.ts';
import { membershipChange } from '../../pool/members/membership-change.ts';
import type { Room } from '../../pool/room.ts';
import { parseRule } from '../../pool/rules/rules.ts';
import type { PoolRules } from '../../view/pool.ts';
import type { pools } from './api.ts';
import { failed } from './api.ts';
import { createInvite, createPool } from './create.ts';
import { invitedNamesOf } from './invited-names.ts';
import { SECOND_OWNER_FROM_MEMBERS } from './limits.ts';
import { RemovalNotes } from './removal-notes.ts';
import {
  endMembership,
  isOnlyOwner,
  removeWithMessages,
  setRole,
  withdrawInvite,
} from './take-back.ts';
import { say } from './texts.ts';

declare module '../../pool/sleep/summary.ts' {
  interface Memos {
    readonly pools: { readonly hasLeft: boolean };
  }
}

/** The section of the shared values with the pools in which the person has declined a second owner. */
const SOLE = 'sole';
const soleShape = oneOf(1);

export function start(engine: FeatureContext, { values }: SignIn): PartOf<typeof pools> {
  const notes = new RemovalNotes(values, (cause) => engine.fail('A removal was not noted.', cause));
  const naming = new Map<string, string>();
  const left = new Set<string>();
  const invited = invitedNamesOf(engine);
  return {
    load: () => invited.load(),
    actions: {
      createPool: (typed) => {
        // A pool without a name shows a generated one.
        const name = toCleanLine(typed);
        return (
          (name !== '' && nameFailure(name, POOL_NAME_BYTES_MAX)) ||
          createPool(engine, name, undefined, naming)
        );
      },
      declineSecondOwner: (poolId) => {
        if (!engine.pools.has(poolId)) return;
        values
          .set(SOLE, poolId, 1)
          .catch((cause) => engine.fail('An answer was not stored.', cause));
      },
      dismissRemoval: (poolId) => notes.dismiss(poolId),
    },
    me: () => {
      const removedFrom = notes.all().filter(({ poolId }) => !engine.pools.get(poolId)?.isMember);
      return {
        ...(removedFrom.length > 0 && { removedFrom }),
        ...(left.size > 0 && { leftPoolIds: [...left] }),
      };
    },
    onAsleep: ({ id, summary }) => {
      if (summary?.memos.pools?.hasLeft) left.add(id);
    },
    pool: (room, summary) => {
      let wasMember = summary?.isMember ?? room.isMember;
      let wasOwner = summary ? summary.view.role === 'owner' : room.isOwner;
      const asksForOwner = () =>
        room.isOwner &&
        room.members.all().size >= SECOND_OWNER_FROM_MEMBERS &&
        values.get(SOLE, room.id, soleShape) === undefined &&
        isOnlyOwner(engine, room, room.userId);
      return {
        summary: () => ({ memos: { pools: { hasLeft: left.has(room.id) } } }),
        actions: {
          renamePool: (name) => renamePool(room, name),
          invite: (uses, days) => createInvite(engine, room, { uses, days }),
          withdrawInvite: (inviteId) => withdrawInvite(engine, room, inviteId),
          endMembership: (userId) => endMembership(engine, room, userId),
          removeWithMessages: (userId) => removeWithMessages(engine, room, userId),
          setSilenced: (userId, isSilenced) => setSilenced(room, userId, isSilenced),
          setRole: (userId, role) => setRole(engine, room, userId, role),
          setRules: (rules) => setRules(room, rules),
          setKeptDaysHere: (days) => setKeptDaysHere(room, days),
        },
        view: ({ hasInventedName }) => {
          const [name, invitedAs] = hasInventedName
            ? [naming.get(room.id), invited.of(room.id)]
            : [];
          return {
            ...(name ? { name, hasInventedName: false } : invitedAs && { invitedAs }),
            ...(asksForOwner() && { asksForOwner: true }),
          };
        },
        onPublished: ({ hasInventedName }) => {
          if (!hasInventedName) invited.forget(room.id);
        },
        onMembersChanged: () => {
          if (leftAtMs(room) === undefined) left.delete(room.id);
          else left.add(room.id);
          if (room.isOwner && !wasOwner) tellOfOwnership(engine, room);
          wasOwner = room.isOwner;
          if (wasMember === room.isMember) return;
          wasMember = room.isMember;
          if (room.isMember) notes.dismiss(room.id);
          else {
            invited.forget(room.id);
            tellOfRemoval(engine, room, notes);
          }
        },
      };
    },
  };
}

async function renamePool(room: Room, typed: string): Acted {
  if (!room.isOwner) return failed('POOL_OWNERS_ONLY');
  const name = toCleanLine(typed);
  const failure = nameFailure(name, POOL_NAME_BYTES_MAX);
  if (failure !== undefined) return failure;
  if (name !== room.rules.name)
    await room.writeSecond('setting', { v: 1, key: 'name', value: name });
  return succeeded();
}

async function setSilenced(room: Room, userId: string, isSilenced: boolean): Acted {
  if (!room.isOwner) return failed('POOL_OWNERS_ONLY');
  const role = room.members.all().get(userId)?.entry.role;
  if (role === undefined) return failed('CHAIN_UNKNOWN');
  if (role === 'owner' && isSilenced) return failed('MEMBER_IS_OWNER');
  if (isSilenced === (room.rules.current.silenced?.includes(userId) ?? false)) return succeeded();
  const value = `${userId} ${isSilenced ? 'on' : 'off'}`;
  await room.writeSecond('setting', { v: 1, key: 'silence', value });
  return succeeded();
}

async function setRules(room: Room, rules: Partial<PoolRules>): Acted {
  if (!room.isOwner) return failed('POOL_OWNERS_ONLY');
  const current = new Map(Object.entries(room.rules.current));
  const changes = Object.entries(rules).filter(([key, value]) => value !== current.get(key));
  if (!changes.every(([key, value]) => parseRule(key, `${value}`))) return failed('RULE_REFUSED');
  for (const [key, value] of changes) {
    await room.writeSecond('setting', { v: 1, key, value: `${value}` });
  }
  return succeeded();
}

async function setKeptDaysHere(room: Room, days: number): Acted {
  if (parseRule('keptDays', `${days}`) === undefined) return failed('RULE_REFUSED');
  await room.keeping.setDaysHere(days);
  return succeeded();
}

/** The newest change of this person's membership, if somebody else has made it. */
function changeByOther(engine: FeatureContext, room: Room) {
  const [, user] = room.self.user;
  const chain = engine.chains.pool(room.ref);
  const last = chain?.links
    .map((_, seq) => membershipChange(chain, seq))
    .findLast((change) => change !== undefined && equalBytes(change.user, user));
  if (last === undefined || equalBytes(last.author, user)) return undefined;
  const { name } = room.people.person(toHex(last.author));
  return { name, pool: room.view().name, seq: last.seq, timeMs: chain?.links[last.seq]?.time ?? 0 };
}

function tellOfOwnership(engine: FeatureContext, room: Room): void {
  const change = changeByOther(engine, room);
  if (change) engine.notify('info', say('madeOwner', { name: change.name, pool: change.pool }));
}

/** Tells the person if somebody else has removed them, because the pool disappears. */
function tellOfRemoval(engine: FeatureContext, room: Room, notes: RemovalNotes): void {
  const end = changeByOther(engine, room);
  if (end === undefined) return;
  const { name, pool, seq, timeMs } = end;
  engine.notify('info', say('removed', { name, pool }));
  notes.add({ poolId: room.id, pool, by: name, timeMs }, seq);
}
