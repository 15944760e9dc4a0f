// Derives the members of a pool and their devices from verified chains. An update reads only the changed chain,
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
  /** Set if this device id has been revoked, even if `entry` does not say so. */
  readonly revocation: Revocation | undefined;
  /** The seq of the pool's chain entry with which the device's user joined. */
  readonly joinedSeq: number;
}

export interface Member {
  readonly entry: MemberEntry;
  /** The member's devices by id in hex, including expired devices. */
  readonly devices: ReadonlyMap<string, PoolDevice>;
}

type MemberChains = Pick<Chains, 'user' | 'isForked' | 'isNewer'>;

export class Members {
  readonly #chains: MemberChains;
  #state: PoolState;
  /** The members by user id in hex, in the order of the pool's member list. */
  readonly #members = new Map<string, Member>();
  /**
   * The devices of members and of former members, by id in hex. Former members are included because their earlier
   * records stay valid.
   */
  readonly #devices = new Map<string, PoolDevice>();
  /** The devices of each user, by user id in hex. */
  readonly #devicesOf = new Map<string, ReadonlyMap<string, PoolDevice>>();
  readonly #unreadChains = new Set<string>();
  readonly #forked = new Set<string>();
  readonly #withUnknownEntries = new Set<string>();
  /** Caches the invites that have uses left, because the full list is long: it may have a used invite per member. */
  #invitesWithUsesLeft: PoolState['invites'] | undefined;
  #invites: readonly OpenInviteView[] = [];
  #inviteeId = '';
  /**
   * A separate `Members` that contains only the invitee: the partner of a private chat who has not joined yet. It
   * checks their devices like a member's, without giving them any rights in this pool.
   */
  #inviteeAsMember: Members | undefined;

  readonly #isSuspended: (user: Ref, device: string) => boolean;

  /** `isSuspended` returns true if another device has presented a removal that the locally stored chains lack. */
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

  /** Returns true if the pool is a user's own pool ("My devices"). */
  get isOwn(): boolean {
    return this.has(this.#state.ref);
  }

  /** Returns true if a member's chain is missing, so that the member's devices are unknown. */
  get hasUnreadChain(): boolean {
    return this.#unreadChains.size > 0;
  }

  /** Returns true if a member's chain has an entry that this version does not know. */
  get isNewer(): boolean {
    return this.#withUnknownEntries.size > 0;
  }

  /** Returns true if a member's chain has two conflicting histories. */
  get hasFork(): boolean {
    return this.#forked.size > 0;
  }

  /** Returns all members by user id in hex. */
  all(): ReadonlyMap<string, Member> {
    return this.#members;
  }

  /**
   * [CHAT-10] Returns the partner of a private chat while they are not a member. Returns undefined until their account
   * chain is stored on this device.
   */
  get invitee(): Member | undefined {
    return this.#members.has(this.#inviteeId)
      ? undefined
      : this.#inviteeAsMember?.all().get(this.#inviteeId);
  }

  setInvitee(userId = ''): void {
    this.#inviteeId = userId;
    const id = fromHex(userId);
    // A stored chain is found by its id alone, so the slot passed here is a dummy; the chain has the real slot.
    const state = id && this.#chains.user([0, id])?.states.at(-1);
    const entry: MemberEntry | undefined = state && {
      user: state.ref,
      role: 'owner',
      joinedSeq: Infinity,
      userHead: [state.seq, state.head],
    };
    this.#inviteeAsMember =
      entry &&
      new Members(
        this.#chains,
        { ...this.#state, members: [entry], former: [] },
        this.#isSuspended,
      );
  }

  /** Returns the invitee's devices (hex ids) that are in use or, if there are none, those that were in use last. */
  inviteeDevices(nowMs: number): readonly string[] {
    const [invitee, list] = [this.invitee, this.#inviteeAsMember];
    if (invitee === undefined || list === undefined) return [];
    const inUse = [...invitee.devices.keys()].filter((id) => list.deviceInUse(id, nowMs) === id);
    return [...inUse, ...list.awaitedDevices(invitee, nowMs)];
  }

  /** Returns true if the invitee may have removed a device although the locally stored chain does not say so. */
  get doubtsInvitee(): boolean {
    const [invitee, list] = [this.invitee, this.#inviteeAsMember];
    if (invitee === undefined || list === undefined) return false;
    const isSuspended = [...invitee.devices].some(
      ([id, it]) => !it.revocation && list.isRemoved(id),
    );
    return isSuspended || list.hasFork || list.isNewer;
  }

  has(user: Ref): boolean {
    return this.#members.has(idOf(user));
  }

  /** Returns true if a peer has shown proof that this member was removed, and no node has confirmed that yet. */
  isSuspended({ entry }: Member): boolean {
    return this.#isSuspended(entry.user, '');
  }

  /** Returns a device of any member or former member, expired or not, by its id in hex. */
  device(id: string): PoolDevice | undefined {
    return this.#devices.get(id);
  }

  /**
   * Returns a member's device by its id in hex, if the device has neither expired nor been revoked. Only such devices
   * are sent anything new.
   */
  activeDevice(id: string, nowMs: number): MeshDevice | undefined {
    const found = this.#devices.get(id);
    if (found === undefined || found.revocation !== undefined || !this.has(found.user))
      return undefined;
    const isActive = isDeviceActive(found.entry, nowMs) && !this.#isSuspended(found.user, id);
    return isActive ? found : undefined;
  }

  /** Returns true if the device is signed in for a limited time, and so may not change any pool. */
  isTemporary(device: Uint8Array): boolean {
    return this.#devices.get(toHex(device))?.entry.capability === 'temporary';
  }

  /** Returns the next id (hex) of a device that has renewed its keys. */
  renewedAs(id: string): string | undefined {
    const device = this.#devices.get(id);
    const chain = device && this.#chains.user(device.user);
    return chain && accountHistory(chain).renewed.get(id);
  }

  /** Returns the id (hex) that a device has after all its key renewals. */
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

  /** Returns the id (hex) that a device had before it renewed its keys. */
  formerOf(id: string): string | undefined {
    return this.#renewalsOf(id)?.get(id);
  }

  /** Returns true if the keys of this id (hex) were renewed more than once, as happens when a backup is restored. */
  isRenewedTwice(id: string): boolean {
    return [...(this.#renewalsOf(id)?.values() ?? [])].filter((it) => it === id).length > 1;
  }

  #renewalsOf(id: string): ReadonlyMap<string, string> | undefined {
    const device = this.#devices.get(id);
    const chain = device && this.#chains.user(device.user);
    return chain && deviceRevocations(chain).formerOf;
  }

  /**
   * Returns the newest id (hex) of a device, across key renewals. Returns undefined if the device has expired or was
   * removed, or is signed in only temporarily and will soon erase its data.
   */
  deviceInUse(id: string, nowMs: number): string | undefined {
    const newest = this.newestId(id);
    const found = this.#devices.get(newest);
    if (found?.entry.capability !== 'full') return undefined;
    // The current time is taken to be at least that of the newest chain entry. If the clock is behind, a device that
    // has signed in again would otherwise count twice, under its new and its expired keys.
    const entryMs = this.#chains.user(found.user)?.entries.at(-1)?.time ?? 0;
    return this.activeDevice(newest, Math.max(nowMs, entryMs)) === undefined ? undefined : newest;
  }

  /** Returns the time of the chain entry that added a device id (hex). */
  addedMs(id: string): number {
    const found = this.#devices.get(id);
    return (found && this.#chains.user(found.user)?.entries[found.entry.addedSeq]?.time) ?? 0;
  }

  /**
   * Returns true if this is the newest id of a device in use. `activeDevice` is called first because it is cheaper, and
   * after some years nearly all ids have expired.
   */
  isInUse(id: string, nowMs: number): boolean {
    return this.activeDevice(id, nowMs) !== undefined && this.deviceInUse(id, nowMs) === id;
  }

  /**
   * [PER-11] If no device of this member is in use, returns the expired devices (hex ids) that were in use last.
   * Messages are still uploaded for them, because they may sign in again.
   */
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

  /** Returns the number of devices for which `deviceInUse` returns their own id. */
  devicesInUse(nowMs: number): number {
    return [...this.#devices.keys()].filter((id) => this.isInUse(id, nowMs)).length;
  }

  /**
   * Returns true if new records of this device (hex id) are accepted. That includes a device that signed itself out,
   * because some of its records may still be on their way.
   */
  mayWrite(id: string): boolean {
    const found = this.#devices.get(id);
    return found !== undefined && this.has(found.user) && found.revocation?.isShutOut !== true;
  }

  /** Returns true if the device (hex id) is unknown or removed, even if only a peer has reported the removal so far. */
  isRemoved(id: string): boolean {
    const found = this.#devices.get(id);
    return found === undefined || !this.mayWrite(id) || this.#isSuspended(found.user, id);
  }

  /**
   * Returns true if the device (hex id) was revoked at or after `timeMs`. Its messages from before that are accepted,
   * so that members who were offline still get them. Until the pool's chain ends the device's logs, a thief could add
   * backdated messages.
   */
  wroteInTime(id: string, timeMs: number): boolean {
    const found = this.#devices.get(id);
    if (found?.revocation === undefined || !this.has(found.user)) return false;
    const chainEntry = this.#chains.user(found.user)?.entries[found.revocation.seq];
    return chainEntry !== undefined && timeMs <= chainEntry.time;
  }

  /** Returns the open invites. The same array is returned until the pool's chain grows or an invite expires. */
  openInvites(nowMs: number): readonly OpenInviteView[] {
    this.#invitesWithUsesLeft ??= this.#state.invites.filter(({ usesLeft }) => usesLeft > 0);
    const open = this.#invitesWithUsesLeft.filter(({ expiry }) => expiry > nowMs);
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
    this.#invitesWithUsesLeft = undefined;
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
    // A user who has left and joined again since the last state belongs at the end of the list.
    if (this.#members.get(id)?.entry.joinedSeq !== entry.joinedSeq) this.#members.delete(id);
    this.#members.set(id, { entry, devices: this.#readDevices(user, entry.joinedSeq) });
    setMarked(this.#unreadChains, id, this.#chains.user(user) === undefined);
    setMarked(this.#forked, id, this.#chains.isForked('user', user));
    setMarked(this.#withUnknownEntries, id, this.#chains.isNewer('user', user));
    return id;
  }

  /** Reads the devices of a member or former member from the user's chain. */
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
      // [OWN-1] A device with a temporary sign-in, such as a borrowed computer, is not in the person's own pool.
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
    this.#withUnknownEntries.delete(id);
  }
}

function setMarked(ids: Set<string>, id: string, isMarked: boolean): void {
  if (isMarked) ids.add(id);
  else ids.delete(id);
}
