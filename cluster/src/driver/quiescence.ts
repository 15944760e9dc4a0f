// Stops ticks and heartbeats in idle groups; instead the nodes monitor each other. A leader announces its
// idle groups to their members. A member with the same log stops ticking and confirms the announcement; once
// all members have confirmed it, the leader stops too. A group resumes on any input, when the announcement or
// a confirmation is withdrawn, and when a node that it watches falls silent; the followers' election timeout
// counts from the start of the silence. Known faults of this mechanism in CockroachDB: an active follower of
// a quiescent leader (#9372, #26257), a quiescent follower that lags (#31112), and a quiescent leader that
// does not notice a lost quorum (#9561).

import type { LogPosition } from '../core/entry.ts';
import type { IdleGroup } from '../core/types.ts';
import type { GroupMember } from './group-member.ts';
import { IdleGroupExchange, isSame } from './idle-group-exchange.ts';

/**
 * Interval of keepalives as a share of the shortest election timeout. A changed announcement counts as a
 * keepalive.
 */
const KEEPALIVE_SHARE = 0.4;

export interface QuiescenceOptions {
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  send(nodeId: string, payload: Uint8Array): void;
}

interface QuiescentGroup {
  readonly member: GroupMember;
  readonly sinceTick: number;
  /** The nodes whose keepalives this group needs: on a leader all followers, on a follower the leader. */
  readonly watchedNodes: readonly string[];
  readonly isLed: boolean;
}

export class Quiescence {
  readonly #members: ReadonlyMap<number, GroupMember>;
  readonly #options: QuiescenceOptions;
  readonly #keepaliveTicks: number;
  readonly #silentTicksMax: number;
  readonly #active = new Set<GroupMember>();
  readonly #quiescent = new Map<number, QuiescentGroup>();
  /** The idle groups that this node announces to others. */
  readonly #announced = new Map<number, IdleGroup>();
  readonly #peers = new Map<string, IdleGroupExchange>();
  #nowTick = 0;

  constructor(members: ReadonlyMap<number, GroupMember>, options: QuiescenceOptions) {
    const { heartbeatTicks, electionTicks } = options;
    this.#members = members;
    this.#options = options;
    const heartbeats = Math.floor((electionTicks * KEEPALIVE_SHARE) / heartbeatTicks);
    this.#keepaliveTicks = Math.max(heartbeats, 1) * heartbeatTicks;
    // An active follower would not campaign earlier than this.
    this.#silentTicksMax = Math.max(electionTicks - 1, this.#keepaliveTicks + 1);
  }

  start(): void {
    for (const member of this.#members.values()) this.#active.add(member);
  }

  /** The members that must be ticked. */
  get active(): Iterable<GroupMember> {
    return this.#active;
  }

  /** No group is ticked, and no other node waits for a keepalive. */
  get isAloneAndIdle(): boolean {
    return this.#active.size === 0 && this.#peers.size === 0;
  }

  isQuiescent(group: number): boolean {
    return this.#quiescent.has(group);
  }

  /** Called after the members were ticked. */
  tick(): void {
    this.#nowTick += 1;
    this.#resumeSilent();
    if (this.#nowTick % this.#options.heartbeatTicks !== 0) return;
    this.#announceIdle();
    for (const [nodeId, peer] of this.#peers) {
      const payload = peer.nextPayload(this.#nowTick, this.#keepaliveTicks);
      if (payload !== undefined) this.#options.send(nodeId, payload);
    }
  }

  /** Any frame counts as a keepalive. */
  heard(nodeId: string): void {
    const peer = this.#peers.get(nodeId);
    if (peer !== undefined) peer.heardAtTick = this.#nowTick;
  }

  /**
   * Resumes ticks because of an input. The time since the leader's node was last heard counts towards the
   * election timeout.
   */
  resumeGroup(group: number): void {
    const quiescent = this.#quiescent.get(group);
    if (quiescent === undefined) return;
    const { member, sinceTick, watchedNodes, isLed } = quiescent;
    this.#quiescent.delete(group);
    this.#active.add(member);
    const silences = watchedNodes.map((nodeId) => this.#nowTick - this.#peer(nodeId).heardAtTick);
    member.raft.resume(this.#nowTick - sinceTick, Math.max(0, ...silences));
    if (isLed) this.#withdraw(group);
    else for (const nodeId of watchedNodes) this.#peer(nodeId).confirm(group, undefined);
  }

  /** False if the payload cannot be decoded. */
  received(nodeId: string, payload: Uint8Array): boolean {
    const peer = this.#peer(nodeId);
    const isNew = peer.read(payload);
    if (isNew === undefined) return false;
    if (isNew) {
      for (const [group, position] of peer.confirmed) {
        if (!isSame(peer.theirLed.get(group), position)) this.resumeGroup(group);
      }
      this.#checkConfirmations(nodeId, peer);
    }
    if (peer.confirmed.size < peer.theirLed.size) this.#confirm(nodeId, peer);
    return true;
  }

  /** The connection broke: messages from and to the node may be lost. */
  lost(nodeId: string): void {
    for (const [group, { watchedNodes }] of this.#quiescent)
      if (watchedNodes.includes(nodeId)) this.resumeGroup(group);
    for (const [group, { followers }] of this.#announced) {
      if (followers.includes(nodeId)) this.#withdraw(group);
    }
    this.#peers.delete(nodeId);
  }

  #resumeSilent(): void {
    for (const [nodeId, { heardAtTick }] of this.#peers) {
      if (this.#nowTick - heardAtTick < this.#silentTicksMax) continue;
      for (const [group, { watchedNodes }] of this.#quiescent) {
        if (watchedNodes.includes(nodeId)) this.resumeGroup(group);
      }
    }
  }

  /** Updates the announcements after each round of ticks. */
  #announceIdle(): void {
    for (const member of this.#active) {
      const { idleGroup } = member.raft;
      if (idleGroup === undefined) this.#withdraw(member.group);
      else if (!isSame(this.#announced.get(member.group), idleGroup))
        this.#announce(member.group, idleGroup);
    }
  }

  #announce(group: number, idleGroup: IdleGroup): void {
    this.#withdraw(group);
    this.#announced.set(group, idleGroup);
    for (const nodeId of idleGroup.followers) this.#peer(nodeId).lead(group, idleGroup);
    // A group without followers needs no confirmation.
    this.#quiesceIfConfirmed(group, idleGroup);
  }

  #withdraw(group: number): void {
    const announced = this.#announced.get(group);
    if (announced === undefined) return;
    this.#announced.delete(group);
    for (const nodeId of announced.followers) this.#peer(nodeId).lead(group, undefined);
  }

  /** The other node has changed its confirmations. */
  #checkConfirmations(nodeId: string, peer: IdleGroupExchange): void {
    for (const [group, idleGroup] of this.#announced) {
      const quiescent = this.#quiescent.get(group);
      if (quiescent === undefined) this.#quiesceIfConfirmed(group, idleGroup);
      else if (quiescent.watchedNodes.includes(nodeId) && !peer.confirms(group, idleGroup))
        this.resumeGroup(group);
    }
  }

  /** The group may have become active again since it was announced. */
  #quiesceIfConfirmed(group: number, idleGroup: IdleGroup): void {
    const member = this.#members.get(group);
    if (member === undefined || !isSame(member.raft.idleGroup, idleGroup)) return;
    const { followers } = idleGroup;
    if (followers.every((nodeId) => this.#confirms(nodeId, group, idleGroup))) {
      this.#quiesce(member, followers, true);
    }
  }

  #confirms(nodeId: string, group: number, position: LogPosition): boolean {
    const peer = this.#peers.get(nodeId);
    if (peer === undefined || !peer.confirms(group, position)) return false;
    return this.#nowTick - peer.heardAtTick < this.#silentTicksMax;
  }

  #confirm(nodeId: string, peer: IdleGroupExchange): void {
    for (const [group, position] of peer.theirLed) {
      const member = peer.confirmed.has(group) ? undefined : this.#members.get(group);
      if (member?.raft.quiesce(nodeId, position) !== true) continue;
      this.#quiesce(member, [nodeId], false);
      peer.confirm(group, position);
    }
  }

  #quiesce(member: GroupMember, watchedNodes: readonly string[], isLed: boolean): void {
    this.#active.delete(member);
    this.#quiescent.set(member.group, { member, sinceTick: this.#nowTick, watchedNodes, isLed });
  }

  #peer(nodeId: string): IdleGroupExchange {
    const known = this.#peers.get(nodeId);
    if (known !== undefined) return known;
    const peer = new IdleGroupExchange(this.#nowTick);
    this.#peers.set(nodeId, peer);
    return peer;
  }
}
