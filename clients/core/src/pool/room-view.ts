// Builds the view of one pool when it is asked for, and returns the same object until something has changed.

import { friendlyName, friendlyPoolName, toHex } from '@rockpool/protocol';
import { reuseIfEqual } from '../base/reuse-if-equal.ts';
import type { MemberView, PoolView, Report } from '../view/client.ts';
import { DEFAULT_RULES } from '../view/default-rules.ts';
import type { Entry, Id } from '../view/entries.ts';
import type { StoredHistory } from './entries/stored-history.ts';
import { MemberViews } from './members/member-views.ts';
import { membershipChange } from './members/membership-change.ts';
import type { Review } from './removal/review.ts';
import type { RoomParts } from './room-parts.ts';
import type { RoomPeers } from './room-peers.ts';

const OWN_POOL_NAME = 'My devices';

export interface RoomViewParts extends RoomParts {
  readonly peers: RoomPeers;
  readonly review: Review;
  readonly history: StoredHistory;
  /** The view has changed because time has passed. */
  changed(): void;
}

export class RoomView {
  readonly members: MemberViews;
  readonly #parts: RoomViewParts;
  #last: PoolView | undefined;
  #isCurrent = false;
  #isStopped = false;
  #cancelExpiry: (() => void) | undefined;
  #own: { readonly all: readonly Entry[]; readonly shown: readonly Entry[] } | undefined;
  #unheard: { readonly from: readonly unknown[]; readonly ids: readonly Id[] } | undefined;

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
      inviteAt(seq) {
        const chain = host.chains.pool(pool);
        const change = chain && membershipChange(chain, seq);
        return change?.kind === 'joined' ? change.inviteId : undefined;
      },
      nowMs: () => host.session.nowMs(),
      selfOnline: () => host.session.online,
    });
  }

  invalidate(): void {
    this.#isCurrent = false;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelExpiry?.();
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

  #older(): Partial<PoolView> {
    const { entries, members, lateChanges } = this.#parts;
    const { window } = entries;
    const late = window.late();
    const isShown = ({ kind }: Entry) => !members.isOwn || kind !== 'renamed';
    const earlier = window.earlier.view(window.newest().length, isShown);
    return {
      ...(late.length > 0 && { late }),
      ...(lateChanges.unpublished.length > 0 && { lateChanges: lateChanges.unpublished }),
      ...(earlier && { earlier }),
      ...(window.hasOlder && { hasOlder: true }),
    };
  }

  #conversation(people: readonly MemberView[]): Partial<PoolView> {
    const { pictures, rules, keeping, entries, peers } = this.#parts;
    const picture = pictures.poolUrl;
    const marked = entries.marks.marked();
    const from = [people, peers.met];
    if (!this.#unheard?.from.every((part, at) => part === from[at])) {
      this.#unheard = { from, ids: reuseIfEqual(this.#unheard?.ids, unheard(people, peers.met)) };
    }
    return {
      ...(picture !== undefined && { picture }),
      ...(rules.current !== DEFAULT_RULES && { rules: rules.current }),
      ...(keeping.daysHere > 0 && { keptDaysHere: keeping.daysHere }),
      ...(marked.length > 0 && { marked }),
      ...(this.#unheard.ids.length > 0 && { unheard: this.#unheard.ids }),
    };
  }

  #reports(role: PoolView['role']): Pick<PoolView, 'reports'> {
    const { reports, values, authors, entries } = this.#parts;
    const shown = (role === 'owner' ? reports.current() : [])
      .filter(({ id }) => !values.isReportDismissed(id))
      .map(({ id, kind, signer: deviceId }): Report => {
        const deviceName = entries.deviceNames.of(deviceId);
        const person = entries.people.person(authors.userOf(deviceId) ?? '');
        return { id, kind, person, deviceId, ...(deviceName !== undefined && { deviceName }) };
      });
    return shown.length > 0 ? { reports: reuseIfEqual(this.#last?.reports, shown) } : {};
  }

  /** Returns the open invites, and sets a timer that rebuilds the view when the first one expires. */
  #invites(): PoolView['invites'] {
    const { host, members, changed } = this.#parts;
    const nowMs = host.session.nowMs();
    const invites = members.openInvites(nowMs);
    this.#cancelExpiry?.();
    if (invites.length > 0 && !this.#isStopped) {
      const firstMs = Math.min(...invites.map(({ expiryMs }) => expiryMs));
      this.#cancelExpiry = host.platform.clock.after(Math.ceil(firstMs - nowMs), changed);
    }
    return invites;
  }

  #build(): PoolView {
    const { host, pool, self, members, values, entries, history, recipients, peers } = this.#parts;
    const people = this.members.list();
    if (people !== this.#last?.members) entries.devicesChanged();
    entries.marks.refresh();
    const mine = this.members.own;
    const role = members.isTemporary(self.device) ? 'member' : (mine?.role ?? 'member');
    const alarm = this.#parts.alarm.current();
    const name = members.isOwn ? OWN_POOL_NAME : (entries.poolName ?? values.listedName);
    const newest = this.#newest();
    const delivery = recipients.delivery(newest, people, mine, peers.deliveries, {
      rule: this.#parts.rules.current.history,
      beforeMs: (user) => this.#parts.keeping.hiddenBeforeMs(user),
    });
    const missing = this.#parts.known.missing();
    const questions = this.#parts.review.questions();
    const { isKept, notifyLevel } = values;
    return {
      id: toHex(pool[1]),
      name: name ?? friendlyPoolName(pool[1]),
      ...(name === undefined ? { hasInventedName: true } : {}),
      hue: friendlyName(pool[1]).hue,
      ...this.#conversation(people),
      createdMs: host.chains.pool(pool)?.states[0]?.timeMs ?? 0,
      role,
      ...this.#reports(role),
      ...(questions.length > 0 && {
        unconfirmed: reuseIfEqual(this.#last?.unconfirmed, questions),
      }),
      ...peers.live.view(),
      members: people,
      entries: newest,
      ...this.#older(),
      ...(history.isReading ? { isReading: true } : {}),
      ...(missing > 0 ? { missing } : {}),
      files: entries.fileEntries(),
      ...this.#parts.unread.view(),
      ...(delivery.length > 0 ? { delivery } : {}),
      ...values.draft(newest),
      ...(isKept ? {} : { isNotKept: true }),
      ...(notifyLevel && { notifyLevel }),
      ignored: this.#parts.ignored.view(entries.people),
      invites: this.#invites(),
      ...(alarm === undefined ? {} : { alarm }),
    };
  }
}

function unheard(people: readonly MemberView[], met: ReadonlySet<string>): readonly Id[] {
  const others = people.flatMap(({ devices }) => devices).filter(({ isThis }) => !isThis);
  // An always-on device passes on the messages of offline devices, so none are missing once it is reached.
  const hasAll = others.some(({ deviceId, kind, path }) => {
    return kind === 'anchor' && (met.has(deviceId) || path === 'indirect');
  });
  const away = others.filter(({ deviceId, path }) => path === 'offline' && !met.has(deviceId));
  return hasAll ? [] : away.map(({ deviceId }) => deviceId);
}

/** Whether no part of the view has changed. */
function sameView(before: PoolView | undefined, next: PoolView): before is PoolView {
  if (before === undefined) return false;
  const keys = Object.keys(next) as (keyof PoolView)[];
  return (
    keys.length === Object.keys(before).length && keys.every((key) => before[key] === next[key])
  );
}
