// The members of a pool and their devices, from verified chains. An update reads only the changed chain,
// whatever the size of the pool.

import {
  type DeviceEntry,
  equalRefs,
  findFormerMember,
  fromHex,
  isDeviceActive,
  type PoolState,
  type Ref,
  toHex,
} from '@rockpool/protocol';
import { idOf } from '../../base/id-of.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import { accountHistory } from '../../identity/chains/account-history.ts';
import type { Chains } from '../../identity/chains/chains.ts';
import { deviceRevocations, type Revocation } from '../../identity/chains/ended-devices.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import type { MeshDevice } from '../../net/mesh/mesh-deps.ts';
import type { OpenInviteView } from '../../view/pool.ts';

type MemberEntry = PoolState['members'][number];

export interface PoolDevice extends MeshDevice {
  readonly entry: DeviceEntry;
  /** Set if this device id has ended, even if `entry` does not say so. */
  readonly revocation: Revocation | undefined;
  /** Seq of the pool link with which the owner joined. */
  readonly joinedSeq: number;
}

export interface Member {
  readonly entry: MemberEntry;
  /** By device id in hex, including expired devices. */
  readonly devices: ReadonlyMap<string, PoolDevice>;
}

type MemberChains = Pick<Chains, 'user' | 'isForked' | 'isNewer'>;

export class Members {
  readonly #chains: MemberChains;
  #state: PoolState;
  /** By user id in hex, in the order of the pool's members. */
  readonly #members = new Map<string, Member>();
  /** Devices of members and former members, whose earlier records stay valid. */
  readonly #devices = new Map<string, PoolDevice>();
  /** By user id in hex. */
  readonly #devicesOf = new Map<string, ReadonlyMap<string, PoolDevice>>();
  readonly #unreadChains = new Set<string>();
  readonly #forked = new Set<string>();
  readonly #newer = new Set<string>();
  /** The invites with uses left. Cached per state, because a pool may have a used invite for each member. */
  #unused: PoolState['invites'] | undefined;
  #invites: readonly OpenInviteView[] = [];
  #inviteeId = '';
  /** A list with only the invitee, so that their devices are judged like a member's without getting any right here. */
  #ifJoined: Members | undefined;

  readonly #isSuspended: (user: Ref, device: string) => boolean;

  /** `isSuspended`: whether another device has shown a removal that the chains here lack. */
  constructor(
    chains: MemberChains,
    state: PoolState,
    isSuspended = (_user: Ref, _device: string) => false,
  ) {
    this.#chains = chains;
    this.#isSuspended = isSuspended;
    this.#state = state;
    for (const { user } of state.former ?? []) this.#readDevices(user);
    for (const entry of state.members) this.#read(entry);
  }

  get state(): PoolState {
    return this.#state;
  }

  /** Whether this is a person's own pool. */
  get isOwn(): boolean {
    return this.has(this.#state.ref);
  }

  /** Whether a member's chain is missing, so that their devices are unknown. */
  get hasUnreadChain(): boolean {
    return this.#unreadChains.size > 0;
  }

  /** Whether a member's chain has a link that this version does not know. */
  get isNewer(): boolean {
    return this.#newer.size > 0;
  }

  /** Whether a member's chain has two conflicting histories. */
  get hasFork(): boolean {
    return this.#forked.size > 0;
  }

  /** All members by user id in hex. */
  all(): ReadonlyMap<string, Member> {
    return this.#members;
  }

  /** [CHAT-10] The one person for whom the pool is meant, while they are no member. They count once their chain is here. */
  get invitee(): Member | undefined {
    return this.#members.has(this.#inviteeId)
      ? undefined
      : this.#ifJoined?.all().get(this.#inviteeId);
  }

  setInvitee(userId = ''): void {
    this.#inviteeId = userId;
    const id = fromHex(userId);
    // A held chain is found by its id alone, and has the slot.
    const state = id && this.#chains.user([0, id])?.states.at(-1);
    const entry: MemberEntry | undefined = state && {
      user: state.ref,
      role: 'owner',
      joinedSeq: Infinity,
      userHead: [state.seq, state.head],
    };
    this.#ifJoined =
      entry &&
      new Members(
        this.#chains,
        { ...this.#state, members: [entry], former: [] },
        this.#isSuspended,
      );
  }

  /** The invitee's devices (hex) that are in use or awaited. */
  inviteeDevices(nowMs: number): readonly string[] {
    const [invitee, list] = [this.invitee, this.#ifJoined];
    if (invitee === undefined || list === undefined) return [];
    const inUse = [...invitee.devices.keys()].filter((id) => list.deviceInUse(id, nowMs) === id);
    return [...inUse, ...list.awaitedDevices(invitee, nowMs)];
  }

  /** Whether the invitee may have removed a device although their chain here does not say so. */
  get doubtsInvitee(): boolean {
    const [invitee, list] = [this.invitee, this.#ifJoined];
    if (invitee === undefined || list === undefined) return false;
    const isSuspended = [...invitee.devices].some(
      ([id, it]) => !it.revocation && list.isRemoved(id),
    );
    return isSuspended || list.hasFork || list.isNewer;
  }

  has(user: Ref): boolean {
    return this.#members.has(idOf(user));
  }

  /** Whether another device has shown that this membership has ended, and no node has yet. */
  isSuspended({ entry }: Member): boolean {
    return this.#isSuspended(entry.user, '');
  }

  /** A device of any member or former member, expired or not, by its id in hex. */
  device(id: string): PoolDevice | undefined {
    return this.#devices.get(id);
  }

  /** A member's device that has neither expired nor ended, by its id in hex. Only these get anything new. */
  activeDevice(id: string, nowMs: number): MeshDevice | undefined {
    const found = this.#devices.get(id);
    if (found === undefined || found.revocation !== undefined || !this.has(found.user))
      return undefined;
    const isActive = isDeviceActive(found.entry, nowMs) && !this.#isSuspended(found.user, id);
    return isActive ? found : undefined;
  }

  /** Whether the device may change no pool, because it is signed in for a limited time. */
  isTemporary(device: Uint8Array): boolean {
    return this.#devices.get(toHex(device))?.entry.capability === 'temporary';
  }

  /** The next id (hex) of a device that goes on with new keys. */
  renewedAs(id: string): string | undefined {
    const device = this.#devices.get(id);
    const chain = device && this.#chains.user(device.user);
    return chain && accountHistory(chain).renewed.get(id);
  }

  /** The id (hex) that a device has after all its renewals. */
  newestId(id: string): string {
    const device = this.#devices.get(id);
    const chain = device && this.#chains.user(device.user);
    const renewed = chain && accountHistory(chain).renewed;
    const newest = (it: string): string => {
      const next = renewed?.get(it);
      return next === undefined ? it : newest(next);
    };
    return newest(id);
  }

  /** The id (hex) that a device had before it renewed its keys. */
  formerOf(id: string): string | undefined {
    return this.#renewalsOf(id)?.get(id);
  }

  /** Whether the keys of this id (hex) were renewed again, as a restored backup does. */
  isRenewedTwice(id: string): boolean {
    return [...(this.#renewalsOf(id)?.values() ?? [])].filter((it) => it === id).length > 1;
  }

  #renewalsOf(id: string): ReadonlyMap<string, string> | undefined {
    const device = this.#devices.get(id);
    const chain = device && this.#chains.user(device.user);
    return chain && deviceRevocations(chain).formerOf;
  }

  /**
   * The newest id (hex) of a device, whatever its keys were; undefined if it is not in use any more, or forgets everything
   * soon because it is borrowed.
   */
  deviceInUse(id: string, nowMs: number): string | undefined {
    const newest = this.newestId(id);
    const found = this.#devices.get(newest);
    if (found?.entry.capability !== 'full') return undefined;
    // With a clock that is behind, a device that has signed in again would count beside its expired keys.
    const entryMs = this.#chains.user(found.user)?.entries.at(-1)?.time ?? 0;
    return this.activeDevice(newest, Math.max(nowMs, entryMs)) === undefined ? undefined : newest;
  }

  /** The log time of the link that added a device id (hex). */
  addedMs(id: string): number {
    const found = this.#devices.get(id);
    return (found && this.#chains.user(found.user)?.entries[found.entry.addedSeq]?.time) ?? 0;
  }

  /** Whether `deviceInUse` returns this very id. After some years nearly all ids have expired, and those need no look at a chain. */
  isInUse(id: string, nowMs: number): boolean {
    return this.activeDevice(id, nowMs) !== undefined && this.deviceInUse(id, nowMs) === id;
  }

  /** [PER-11] If no device of this member is in use, the expired ones (hex) that were in use last. Mail waits for these. */
  awaitedDevices({ devices }: Pick<Member, 'devices'>, nowMs: number): readonly string[] {
    const ids = [...devices.keys()];
    if (ids.findLast((id) => this.isInUse(id, nowMs))) return [];
    const full = [...devices].filter(
      ([id, { entry }]) => entry.capability === 'full' && !this.renewedAs(id),
    );
    const [, last] = full.at(-1) ?? [];
    const lastMs =
      (last && this.#chains.user(last.user)?.entries[last.entry.addedSeq]?.time) ?? nowMs;
    return full.map(([id]) => id).filter((id) => this.activeDevice(id, lastMs));
  }

  /** The number of devices for which `deviceInUse` returns their own id. */
  devicesInUse(nowMs: number): number {
    return [...this.#devices.keys()].filter((id) => this.isInUse(id, nowMs)).length;
  }

  /** Whether new records of this device (hex) count. One that signed itself out may have written some that are still on their way. */
  mayWrite(id: string): boolean {
    const found = this.#devices.get(id);
    return found !== undefined && this.has(found.user) && found.revocation?.isShutOut !== true;
  }

  /** Whether the device (hex) is unknown or removed. Also true if only another device, and no node, has shown the removal. */
  isRemoved(id: string): boolean {
    const found = this.#devices.get(id);
    return found === undefined || !this.mayWrite(id) || this.#isSuspended(found.user, id);
  }

  /**
   * Whether `timeMs` is no later than the time at which a device (hex) was shut out. People who were away still get such messages
   * from others. Until the pool's chain ends the device's logs, a thief who sets the clock back could add more of them.
   */
  wroteInTime(id: string, timeMs: number): boolean {
    const found = this.#devices.get(id);
    if (found?.revocation === undefined || !this.has(found.user)) return false;
    const chainEntry = this.#chains.user(found.user)?.entries[found.revocation.seq];
    return chainEntry !== undefined && timeMs <= chainEntry.time;
  }

  /** The same array until the pool's chain grows or an invite expires. */
  openInvites(nowMs: number): readonly OpenInviteView[] {
    this.#unused ??= this.#state.invites.filter(({ usesLeft }) => usesLeft > 0);
    const open = this.#unused.filter(({ expiry }) => expiry > nowMs);
    this.#invites = reuseIfEqual(
      this.#invites,
      open.map(({ hash, usesLeft, expiry }) => ({ id: toHex(hash), usesLeft, expiryMs: expiry })),
    );
    return this.#invites;
  }

  /** Applies the new state of the pool's chain. Returns the changed members (hex). */
  poolChanged(state: PoolState): readonly string[] {
    const { members: before, former = [] } = this.#state;
    this.#state = state;
    this.#unused = undefined;
    // Reads the devices of new former members too: somebody may have joined and left while this device was away.
    for (const { user } of state.former?.slice(former.length) ?? []) this.#readDevices(user);
    const changed = state.members.filter((entry, i) => entry !== before[i]);
    const ids = changed.map((entry) => this.#read(entry));
    if (this.#members.size === state.members.length) return ids;
    const left = new Set(this.#members.keys());
    for (const { user } of state.members) left.delete(toHex(user[1]));
    for (const id of left) this.#forget(id);
    return [...ids, ...left];
  }

  /** Reads a user's chain again after it grew or forked. False if the user is neither a member nor the invitee. */
  userChanged(user: Ref): boolean {
    const member = this.#members.get(toHex(user[1]));
    if (member !== undefined) this.#read(member.entry);
    else if (findFormerMember(this.#state, user) !== undefined) this.#readDevices(user);
    const isInvitee = this.#inviteeId === toHex(user[1]);
    if (isInvitee) this.setInvitee(this.#inviteeId);
    return member !== undefined || isInvitee;
  }

  #read(entry: MemberEntry): string {
    const { user } = entry;
    const id = toHex(user[1]);
    // Somebody who has left and joined again since the last state belongs at the end.
    if (this.#members.get(id)?.entry.joinedSeq !== entry.joinedSeq) this.#members.delete(id);
    this.#members.set(id, { entry, devices: this.#readDevices(user, entry.joinedSeq) });
    setMarked(this.#unreadChains, id, this.#chains.user(user) === undefined);
    setMarked(this.#forked, id, this.#chains.isForked('user', user));
    setMarked(this.#newer, id, this.#chains.isNewer('user', user));
    return id;
  }

  /** The devices of a member or former member. */
  #readDevices(user: Ref, joinedLastSeq = Infinity): ReadonlyMap<string, PoolDevice> {
    const before = this.#state.former?.filter((member) => equalRefs(member.user, user)) ?? [];
    // The earliest join counts, because a member who has joined again may have written during an earlier membership.
    const joinedSeq = Math.min(joinedLastSeq, ...before.map((member) => member.joinedSeq));
    const chain = this.#chains.user(user);
    const id = toHex(user[1]);
    for (const key of this.#devicesOf.get(id)?.keys() ?? []) this.#devices.delete(key);
    const devices = new Map<string, PoolDevice>();
    const revocations = chain && deviceRevocations(chain).ended;
    for (const entry of chain === undefined ? [] : newestState(chain).devices) {
      // [OWN-1] A borrowed computer takes no part in the person's own pool.
      if (entry.capability !== 'full' && equalRefs(user, this.#state.ref)) continue;
      const { sign, ecdh, kind } = entry.keys;
      const key = toHex(entry.id);
      const revocation = revocations?.get(key);
      devices.set(key, { user, device: entry.id, sign, ecdh, kind, entry, revocation, joinedSeq });
    }
    for (const [key, device] of devices) this.#devices.set(key, device);
    this.#devicesOf.set(id, devices);
    return devices;
  }

  #forget(id: string): void {
    this.#members.delete(id);
    this.#unreadChains.delete(id);
    this.#forked.delete(id);
    this.#newer.delete(id);
  }
}

function setMarked(ids: Set<string>, id: string, isMarked: boolean): void {
  if (isMarked) ids.add(id);
  else ids.delete(id);
}
