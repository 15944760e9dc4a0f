// Builds the views of a pool's members. Only changed members are built again; the other views keep their object
// identity.

import { mayOverrule, type Ref, toHex, VERSION } from '@rockpool/protocol';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { Mesh } from '../../net/mesh/mesh.ts';
import type { NewestRecords } from '../../records/readers.ts';
import type { DeviceView, MemberView } from '../../view/pool.ts';
import type { Member, Members } from './members.ts';
import type { People } from './people.ts';
import type { Programs } from './programs.ts';

export interface MemberViewsDeps {
  readonly pool: Ref;
  readonly members: Members;
  readonly people: People;
  readonly deviceNames: Pick<NewestRecords<string>, 'of'>;
  readonly programs: Pick<Programs, 'view'>;
  readonly mesh: Pick<Mesh, 'path'>;
  readonly selfUser: string;
  readonly selfDevice: string;
  /** Returns the id of the invite that was used by the join at this seq of the pool's chain. */
  inviteAt(seq: number): string | undefined;
  /** Returns the fields that features add to the view of a member (hex id). */
  additions(user: string): Partial<MemberView>;
  isDeleted(user: Ref): boolean;
  nowMs(): number;
  /** Returns true if this device is connected to a node. */
  selfOnline(): boolean;
}

export class MemberViews {
  readonly #deps: MemberViewsDeps;
  readonly #pool: string;
  readonly #views = new Map<string, MemberView>();
  /** The members (hex ids) whose views must be built again. */
  readonly #changed = new Set<string>();
  /** The members (hex ids) left out of the list, because a peer has shown their removal before a node confirmed it. */
  readonly #suspended = new Set<string>();
  #list: readonly MemberView[] = [];
  #wasOnline = false;
  /** The time at which the next displayed device expires. */
  #expiryMs = 0;
  /** The seq of each user's (hex id) last join. A user who joins again gets a new position in the list. */
  readonly #joinedSeqs = new Map<string, number>();

  constructor(deps: MemberViewsDeps) {
    this.#deps = deps;
    this.#pool = toHex(deps.pool[1]);
  }

  memberChanged(user: string): void {
    this.#changed.add(user);
  }

  deviceChanged(device: string): void {
    const owner = this.#deps.members.device(device)?.user;
    if (owner !== undefined) this.#changed.add(toHex(owner[1]));
  }

  /** Returns the view of this device's user, as of the last call of `list`. */
  get own(): MemberView | undefined {
    return this.#views.get(this.#deps.selfUser);
  }

  /** Returns the same array if nothing changed. */
  list(): readonly MemberView[] {
    const { members, selfUser, nowMs, selfOnline } = this.#deps;
    const all = members.all();
    const isOnline = selfOnline();
    if (isOnline !== this.#wasOnline) this.#changed.add(selfUser);
    this.#wasOnline = isOnline;
    if (nowMs() >= this.#expiryMs) {
      this.#expiryMs = Number.POSITIVE_INFINITY;
      for (const id of all.keys()) this.#changed.add(id);
    }
    const replaced = new Map<MemberView, MemberView>();
    let isComplete = this.#list.length === all.size - this.#suspended.size;
    let isSame = isComplete;
    for (const id of this.#changed) {
      const before = this.#views.get(id);
      const member = this.#listed(id);
      const view = member && reuseIfEqual(before, this.#view(id, member));
      if (view === undefined) this.#views.delete(id);
      else this.#views.set(id, view);
      const hasMoved = member !== undefined && this.#joinedSeqs.get(id) !== member.entry.joinedSeq;
      if (hasMoved) this.#joinedSeqs.set(id, member.entry.joinedSeq);
      if (view === before && !hasMoved) continue;
      isSame = false;
      if (view === undefined || before === undefined || hasMoved) isComplete = false;
      else replaced.set(before, view);
    }
    this.#changed.clear();
    if (isSame) return this.#list;
    this.#list = isComplete
      ? this.#list.map((view) => replaced.get(view) ?? view)
      : [...all.keys()].flatMap((id) => this.#views.get(id) ?? []);
    return this.#list;
  }

  #listed(id: string): Member | undefined {
    const { members, selfUser } = this.#deps;
    const member = members.all().get(id);
    const isSuspended = member !== undefined && id !== selfUser && members.isSuspended(member);
    if (isSuspended) this.#suspended.add(id);
    else this.#suspended.delete(id);
    return isSuspended ? undefined : member;
  }

  #view(id: string, { entry: member, devices: stored }: Member): MemberView {
    const { people, deviceNames, selfUser, selfDevice } = this.#deps;
    const nowMs = this.#deps.nowMs();
    const devices: DeviceView[] = [];
    const isDeleted = this.#deps.isDeleted(member.user);
    for (const [deviceId, { entry }] of isDeleted ? [] : stored) {
      const isThis = deviceId === selfDevice;
      const isActive = this.#deps.members.activeDevice(deviceId, nowMs) !== undefined;
      if (isActive) this.#expiryMs = Math.min(this.#expiryMs, entry.expiry);
      if (!isThis && !isActive) continue;
      const path = this.#pathOf(deviceId, isThis);
      // A device that has renewed its keys is listed only under its new id, unless the old id is still online.
      if (path.path === 'offline' && this.#deps.members.renewedAs(deviceId)) continue;
      const name = deviceNames.of(deviceId);
      const named = name === undefined ? {} : { name };
      const program = isThis ? { version: VERSION } : this.#deps.programs.view(deviceId);
      devices.push({ deviceId, kind: entry.keys.kind, isThis, ...named, ...program, ...path });
    }
    const online = devices.some((device) => device.path !== 'offline');
    const self = this.#deps.members.all().get(selfUser)?.entry;
    const inviteId = this.#deps.inviteAt(member.joinedSeq);
    return {
      ...people.person(id),
      ...(inviteId !== undefined && { inviteId }),
      ...this.#deps.additions(id),
      ...(people.aliases.of(id) !== undefined && { hasAlias: true }),
      ...(isDeleted && { isDeleted }),
      role: member.role,
      isMe: id === selfUser,
      isRemovable: id !== selfUser && self !== undefined && mayOverrule(self, member),
      online,
      devices,
    };
  }

  #pathOf(
    device: string,
    isThis: boolean,
  ): Omit<DeviceView, 'deviceId' | 'kind' | 'isThis' | 'name'> {
    if (isThis) return { path: this.#wasOnline ? 'direct' : 'offline' };
    return this.#deps.mesh.path(this.#pool, device);
  }
}
