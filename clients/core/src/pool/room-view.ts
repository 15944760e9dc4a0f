// Builds the view of one pool when it is asked for, and returns the same object until something has changed.

import { friendlyName, friendlyPoolName, toHex } from '@rockpool/protocol';
import type { Entry } from '../entry-view.ts';
import { reuseIfEqual } from '../reuse-if-equal.ts';
import type { PoolView } from '../view.ts';
import type { Deliveries } from './deliveries.ts';
import { MemberViews } from './member-views.ts';
import type { RoomParts } from './room-parts.ts';
import type { StoredHistory } from './stored-history.ts';

const OWN_POOL_NAME = 'My devices';

export interface RoomViewParts extends RoomParts {
  readonly deliveries: Deliveries;
  readonly history: StoredHistory;
}

export class RoomView {
  readonly members: MemberViews;
  readonly #parts: RoomViewParts;
  #last: PoolView | undefined;
  #isCurrent = false;
  #own: { readonly all: readonly Entry[]; readonly shown: readonly Entry[] } | undefined;

  constructor(parts: RoomViewParts) {
    const { host, pool, self, members, entries, pictures } = parts;
    this.#parts = parts;
    this.members = new MemberViews({
      pool,
      members,
      people: entries.people,
      deviceNames: entries.deviceNames,
      pictures,
      mesh: host.mesh,
      selfUser: toHex(self.user[1]),
      selfDevice: toHex(self.device),
      nowMs: () => host.session.nowMs(),
      selfOnline: () => host.session.online,
    });
  }

  invalidate(): void {
    this.#isCurrent = false;
  }

  current(): PoolView {
    if (this.#isCurrent && this.#last !== undefined) return this.#last;
    const view = this.#build();
    this.#isCurrent = true;
    this.#last = sameView(this.#last, view) ? this.#last : view;
    return this.#last;
  }

  /** Nobody needs to be told of their own new name. */
  #newest(): readonly Entry[] {
    const all = this.#parts.entries.newest();
    if (!this.#parts.members.isOwn) return all;
    if (this.#own?.all !== all) {
      this.#own = { all, shown: all.filter(({ kind }) => kind !== 'renamed') };
    }
    return this.#own.shown;
  }

  #build(): PoolView {
    const { host, pool, self, members, values, entries, history, recipients, deliveries } =
      this.#parts;
    const people = this.members.list();
    if (people !== this.#last?.members) entries.devicesChanged();
    const mine = people.find((member) => member.isMe);
    const alarm = this.#parts.alarm.current();
    const name = members.isOwn ? OWN_POOL_NAME : (entries.poolName ?? values.listedName);
    const newest = this.#newest();
    const delivery = recipients.delivery(newest, people, deliveries);
    const late = entries.window.late();
    const missing = this.#parts.known.missing();
    const { draft, isKept, notifyLevel } = values;
    return {
      id: toHex(pool[1]),
      name: name ?? friendlyPoolName(pool[1]),
      ...(name === undefined ? { hasInventedName: true } : {}),
      hue: friendlyName(pool[1]).hue,
      createdMs: host.chains.pool(pool)?.states[0]?.timeMs ?? 0,
      role: members.isTemporary(self.device) ? 'member' : (mine?.role ?? 'member'),
      members: people,
      entries: newest,
      ...(late.length > 0 ? { late } : {}),
      ...(entries.window.hasOlder ? { hasOlder: true } : {}),
      ...(history.isReading ? { isReading: true } : {}),
      ...(missing > 0 ? { missing } : {}),
      files: entries.fileEntries(),
      unread: this.#parts.unread.count,
      ...(delivery.length > 0 ? { delivery: reuseIfEqual(this.#last?.delivery, delivery) } : {}),
      ...(draft === '' ? {} : { draft }),
      ...(isKept ? {} : { isNotKept: true }),
      ...(notifyLevel && { notifyLevel }),
      ignored: this.#parts.ignored.view(entries.people),
      invites: members.openInvites(host.session.nowMs()),
      ...(alarm === undefined ? {} : { alarm }),
    };
  }
}

/** Whether no part of the view has changed. */
function sameView(before: PoolView | undefined, next: PoolView): before is PoolView {
  if (before === undefined) return false;
  const keys = Object.keys(next) as (keyof PoolView)[];
  return (
    keys.length === Object.keys(before).length && keys.every((key) => before[key] === next[key])
  );
}
