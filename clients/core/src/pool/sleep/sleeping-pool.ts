// Represents a pool that is not open. The sleeping pool shows its summary, and who is online.

import { type Ref, toHex } from '@rockpool/protocol';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { Account } from '../../identity/account.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { MeshDevice } from '../../net/mesh/mesh-deps.ts';
import type { DeviceView, MemberView, PoolView } from '../../view/pool.ts';
import { Members } from '../members/members.ts';
import type { PoolInstanceDeps } from '../pool-instance-deps.ts';
import { PoolValues } from '../pool-values.ts';
import type { Suspensions } from '../removal/suspensions.ts';
import type { Summary } from './summary.ts';

/** What is known of a pool, whether it is open or asleep. */
export interface KnownPool {
  readonly ref: Ref;
  /** The pool's id, in hex. */
  readonly id: string;
  readonly isMember: boolean;
  readonly isOwn: boolean;
  readonly name: string | undefined;
  readonly values: PoolValues;
  /** Set only while the pool sleeps or is still loading after it woke up. */
  readonly summary?: Summary;
  view(): PoolView;
  publishView(): PoolView;
  /** Returns an unexpired device of a member, by its id in hex. */
  device(device: string): MeshDevice | undefined;
  pathsChanged(devices?: Iterable<string>): void;
}

export interface SleepingDeps
  extends Pick<PoolInstanceDeps, 'chains' | 'mesh' | 'session' | 'changed'> {
  readonly self: Account;
  readonly shared: SharedValues;
  readonly suspensions: Suspensions;
}

export class SleepingPool implements KnownPool {
  readonly ref: Ref;
  readonly id: string;
  readonly isOwn = false;
  readonly values: PoolValues;
  summary: Summary;
  readonly #deps: SleepingDeps;
  #members: Members | undefined;
  #view: PoolView;
  #isCurrent = false;

  constructor(deps: SleepingDeps, ref: Ref, summary: Summary) {
    this.#deps = deps;
    this.ref = ref;
    this.id = toHex(ref[1]);
    this.values = new PoolValues(deps.shared, ref, deps.self.device);
    this.summary = summary;
    this.#view = summary.view;
  }

  get isMember(): boolean {
    return this.summary.isMember;
  }

  get name(): string | undefined {
    return this.#view.hasInventedName ? undefined : this.#view.name;
  }

  /** Marks the pool as due to open, after an event that only the open pool can handle. */
  outdate(): void {
    this.summary = { ...this.summary, dueMs: 0 };
    this.#members = undefined;
  }

  device(device: string): MeshDevice | undefined {
    const { chains, session, suspensions } = this.#deps;
    const chain = chains.pool(this.ref);
    this.#members ??=
      chain && new Members(chains, newestState(chain), (...it) => suspensions.has(this.ref, ...it));
    return this.#members?.activeDevice(device, session.nowMs());
  }

  pathsChanged(): void {
    this.#isCurrent = false;
    this.#deps.changed();
  }

  view(): PoolView {
    if (this.#isCurrent) return this.#view;
    this.#isCurrent = true;
    const before = this.#view.members;
    const members = before.map((member) => this.#withPresence(member));
    if (members.some((it, at) => it !== before[at])) this.#view = { ...this.#view, members };
    return this.#view;
  }

  publishView(): PoolView {
    return this.view();
  }

  #withPresence(member: MemberView): MemberView {
    const devices = member.devices.map((device): DeviceView => {
      const { roundTripMs: _ms, throughDeviceId: _id, error: _error, ...rest } = device;
      const isOnline = this.#deps.mesh.isOnline(this.id, device.deviceId);
      return device.isThis ? device : { ...rest, path: isOnline ? 'indirect' : 'offline' };
    });
    if (reuseIfEqual(member.devices, devices) === member.devices) return member;
    return { ...member, devices, online: devices.some(({ path }) => path !== 'offline') };
  }
}
