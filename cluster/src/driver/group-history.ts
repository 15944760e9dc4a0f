// The latest events of each group for the status command: who was elected and why, why this node stopped
// leading, and when its log was compacted or a snapshot was sent. Nothing depends on these values.

import type { RaftEvent, RoleChangeReason } from '../core/types.ts';
import type { GroupHistory } from '../ports.ts';

export class GroupHistories {
  readonly #nowMs: () => number;
  readonly #self: string;
  readonly #groups = new Map<number, GroupHistory>();
  readonly #campaigns = new Map<number, { readonly reason: RoleChangeReason }>();

  constructor(self: string, nowMs: () => number) {
    this.#self = self;
    this.#nowMs = nowMs;
  }

  of(group: number): GroupHistory {
    return this.#groups.get(group) ?? {};
  }

  track(group: number, event: RaftEvent): void {
    if (event.kind === 'roleChanged') {
      const { from, to, reason } = event;
      // A campaign begins when a follower becomes a pre-candidate; the reasons of later role changes do not
      // say why it began.
      if (from === 'follower' && to !== 'leader') this.#campaigns.set(group, { reason });
      if (from === 'leader') this.#add(group, { stoodDown: { atMs: this.#nowMs(), reason } });
    }
    if (event.kind === 'leaderChanged' && event.leader !== undefined) {
      const { term, leader } = event;
      const campaign = leader === this.#self ? this.#campaigns.get(group) : undefined;
      this.#add(group, { election: { atMs: this.#nowMs(), term, leader, ...campaign } });
    }
  }

  compacted(group: number): void {
    this.#add(group, { compactedAtMs: this.#nowMs() });
  }

  snapshot(group: number): void {
    this.#add(group, { snapshotAtMs: this.#nowMs() });
  }

  #add(group: number, more: GroupHistory): void {
    this.#groups.set(group, { ...this.of(group), ...more });
  }
}
