// Derives from the engine's view the facts about pools that commands receive.

import type {
  ClientView,
  FileEntry,
  Id,
  MemberView,
  OpenInviteView,
  PoolView,
  Rockpool,
} from '@rockpool/client-core';
import { findMemberDevice, mayLackOwnMessages, unsentIn } from '@rockpool/client-core/for-commands';
import { AgentError } from '../platform/agent-errors.ts';
import type { AgentProgress } from './control-messages.ts';
import type { Connection, Named, ReportSummary } from './pool-events.ts';

export interface PoolSummary {
  readonly id: string;
  readonly name: string;
  readonly members: number;
  /** The number of other members who are online. */
  readonly online: number;
  /** The number of other devices that are online, including the person's own. */
  readonly devices: number;
  /** Whether the person's always-on devices take part in the pool. Omitted if the person has no such device. */
  readonly kept?: boolean;
  /** The pool's mailbox is on. */
  readonly hasMailbox?: true;
  /** Reports, shown to owners, of devices that have provably broken the rules. Omitted if there are none. */
  readonly reports?: readonly ReportSummary[];
}

/** The pool or own device that `--to` names. */
export interface Recipient extends PoolSummary {
  /** The pool is "My devices". */
  readonly isOwn?: true;
  /** Set if the recipient is a single device in "My devices". */
  readonly device?: Named;
}

export interface PoolMembers {
  /** The role that determines what this device may do in the pool. */
  readonly role: Role;
  readonly members: readonly {
    readonly id: string;
    readonly name: string;
    readonly role: Role;
    readonly isMe: boolean;
    readonly online: boolean;
    /** Set if the servers say that the member's account is deleted. */
    readonly isDeleted?: true;
    readonly isSilenced?: true;
    readonly invite?: string;
    /** The connections to the member's devices. Omitted if there are none. */
    readonly connections?: readonly Connection[];
    /** Contains `chats` if one of the member's devices is set not to join private chats automatically. Omitted otherwise. */
    readonly lacks?: readonly string[];
  }[];
  readonly invites: readonly OpenInviteView[];
  /** Describes what could be lost if the person left the pool at this moment. */
  readonly leaving: {
    readonly unsentMessages: number;
    readonly hasUnsentDeletions: boolean;
    readonly isBehind: boolean;
  };
}

type Role = 'owner' | 'member';

/**
 * Only this many reports are listed, because a response has a size limit. Further reports appear once the listed ones
 * are dismissed.
 */
const REPORTS_MAX = 10;

/** Returns all pools, including "My devices". */
export function allPools({ pools, ownPool }: ClientView): readonly PoolView[] {
  return ownPool === undefined ? pools : [ownPool, ...pools];
}

/** Omits "My devices". `kept` is omitted if the person has no always-on device. */
export function poolSummaries({ pools, me }: ClientView): readonly PoolSummary[] {
  const hasAnchor = me?.devices.some(({ kind }) => kind === 'anchor');
  return pools.map((pool) => ({
    ...poolSummary(pool),
    ...(hasAnchor && { kept: !pool.isNotKept }),
  }));
}

export function poolSummary(pool: PoolView): PoolSummary {
  return {
    id: pool.id,
    name: pool.name,
    members: pool.members.length,
    online: pool.members.filter(({ isMe, online }) => online && !isMe).length,
    devices: countOnlineDevices(pool),
    ...(pool.mailbox?.isOn && { hasMailbox: true }),
    ...(pool.reports && { reports: reportsOf(pool) }),
  };
}

/** The number of other devices that are online in the pool, including other devices of the same person. */
export function countOnlineDevices(pool: PoolView): number {
  const devices = pool.members.flatMap((member) => member.devices);
  return devices.filter(({ isThis, path }) => !isThis && path !== 'offline').length;
}

/** At most this many names of awaited recipients are listed, because a pool may have thousands of members. */
const AWAITED_MAX = 3;

/**
 * Counts the online devices that can receive this person's files, and names some recipients if none is online. The
 * recipients are the other members, or the person's own devices if there are no other members.
 */
export function recipients(
  { members }: PoolView,
  only?: Id,
): Pick<AgentProgress, 'online' | 'awaited'> {
  const others = members.filter(({ isMe }) => !isMe);
  const devices = (others.length > 0 ? others : members).flatMap((member) => member.devices);
  const online = devices.filter(
    ({ deviceId, isThis, path }) =>
      !isThis && path !== 'offline' && deviceId === (only ?? deviceId),
  ).length;
  if (online > 0) return { online };
  return { online, awaited: others.slice(0, AWAITED_MAX).map(({ name }) => name) };
}

export function fileEntries(pool: PoolView | undefined): readonly FileEntry[] {
  return pool?.files ?? [];
}

/** Returns true if `pool.files` is complete. If older files are still only in the store, starts reading them. */
export function hasAllFiles(rockpool: Rockpool, pool: PoolView): boolean {
  // The result can be ignored, because the agent stops if its store fails.
  if (pool.hasOlderFiles && !pool.isReading) void rockpool.readOlderFiles(pool.id);
  return !pool.hasOlderFiles && !pool.isReading;
}

export function poolWithId({ pools }: ClientView, id: string): PoolView {
  const pool = pools.find((it) => it.id === id);
  if (pool === undefined) throw new AgentError('POOL_UNKNOWN');
  return pool;
}

export function poolMembers(pool: PoolView): PoolMembers {
  const { texts, files, hasDeletions } = unsentIn(pool.members.length > 1 ? [pool] : [], 'person');
  return {
    role: pool.role,
    members: pool.members.map((member) => {
      const { userId: id, name, role, isMe, online, inviteId, isDeleted } = member;
      const connections = connectionsOf(member, pool);
      const lacks = [...new Set(member.devices.flatMap((it) => it.lacks ?? []))];
      return {
        id,
        name,
        role,
        isMe,
        online,
        ...(isDeleted && { isDeleted }),
        ...(role === 'member' &&
          pool.rules?.silenced?.includes(id) && { isSilenced: true as const }),
        ...(inviteId && { invite: inviteId }),
        ...(connections.length > 0 && { connections }),
        ...(lacks.length > 0 && { lacks }),
      };
    }),
    invites: pool.invites,
    leaving: {
      unsentMessages: texts + files.length,
      hasUnsentDeletions: hasDeletions,
      isBehind: mayLackOwnMessages(pool),
    },
  };
}

/** Lists only the devices that are this device's neighbours, so that the list stays short in a large pool. */
function connectionsOf({ devices }: MemberView, { members }: PoolView): Connection[] {
  return devices.flatMap(({ deviceId, isThis, path, throughDeviceId, roundTripMs }) => {
    if (isThis || path === 'offline' || path === 'indirect') return [];
    const device = findMemberDevice(members, deviceId);
    if (device === undefined) return [];
    const through = findMemberDevice(members, throughDeviceId);
    return {
      device,
      path,
      ...(through && { through }),
      ...(roundTripMs !== undefined && { roundTripMs }),
    };
  });
}

export function reportsOf({ reports = [], members }: PoolView): ReportSummary[] {
  return reports.slice(0, REPORTS_MAX).map(({ id, kind, person, deviceId, deviceName }) => {
    const member = members.find(({ userId }) => userId === person.userId);
    return {
      id,
      kind,
      from: { id: person.userId, name: person.name },
      device: deviceId,
      ...(deviceName !== undefined && { deviceName }),
      isMine: member?.isMe === true,
      isRemovable: member?.isRemovable === true,
    };
  });
}
