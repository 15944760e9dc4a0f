// Builds the view of one pool when it is asked for, and returns the same object until something has changed.

import { friendlyName, friendlyPoolName, toHex } from '@rockpool/protocol';
import { reuseIfEqual, reuseIfSameFields } from '../base/reuse-if-equal.ts';
import { worded } from '../base/text/wording.ts';
import type { NewestRecords } from '../records/readers.ts';
import { DEFAULT_RULES } from '../view/default-rules.ts';
import type { Entry, Id } from '../view/entries.ts';
import { isMinorChange } from '../view/is-minor-change.ts';
import type { MemberView, PoolView } from '../view/pool.ts';
import type { KnownLengths } from './delivery/known-lengths.ts';
import type { StoredHistory } from './entries/stored-history.ts';
import { MemberViews } from './members/member-views.ts';
import { membershipChange } from './members/membership-change.ts';
import type { PoolAlarm } from './members/pool-alarm.ts';
import type { Programs } from './members/programs.ts';
import { capacityAlarm } from './members/wear.ts';
import type { PoolForPeers, PoolPeers } from './pool-peers.ts';
import type { PoolValues } from './pool-values.ts';
import type { Rules } from './rules/rules.ts';
import { say } from './texts.ts';
import type { UnreadMessages } from './unread/unread-messages.ts';

const OWN_POOL_NAME = worded({ name: say('ownPool') });

export interface PoolForView extends PoolForPeers {
  readonly isOwner: boolean;
  readonly values: PoolValues;
  readonly rules: Rules;
  readonly deviceNames: NewestRecords<string>;
  readonly programs: Programs;
  readonly unread: UnreadMessages;
  readonly known: KnownLengths;
  readonly alarm: PoolAlarm;
  readonly peers: PoolPeers;
  readonly history: StoredHistory;
}

export class PoolViewBuilder {
  readonly members: MemberViews;
  readonly #openPool: PoolForView;
  #last: PoolView | undefined;
  #isCurrent = false;
  #cancelExpiry: (() => void) | undefined;
  #ownPoolEntries: { readonly all: readonly Entry[]; readonly shown: readonly Entry[] } | undefined;
  #unsyncedDevicesCache:
    | { readonly from: readonly unknown[]; readonly ids: readonly Id[] }
    | undefined;

  constructor(openPool: PoolForView) {
    const { deps, ref: pool, members, entries } = openPool;
    this.#openPool = openPool;
    this.members = new MemberViews({
      isDeleted: (user) => deps.chains.isDeleted(user),
      pool,
      members,
      people: entries.people,
      deviceNames: openPool.deviceNames,
      programs: openPool.programs,
      additions: (user) =>
        Object.assign(
          {},
          ...[...openPool.plugins.values()].map((plugin) => plugin.memberView?.(user)),
        ),
      mesh: deps.mesh,
      selfUser: openPool.userId,
      selfDevice: openPool.deviceId,
      inviteAt(seq) {
        const chain = deps.chains.pool(pool);
        const change = chain && membershipChange(chain, seq);
        return change?.kind === 'joined' ? change.inviteId : undefined;
      },
      nowMs: () => deps.session.nowMs(),
      selfOnline: () => deps.session.online,
    });
  }

  invalidate(): void {
    this.#isCurrent = false;
  }

  current(): PoolView {
    if (this.#isCurrent && this.#last !== undefined) return this.#last;
    const view = this.#build();
    for (const plugin of this.#openPool.plugins.values()) Object.assign(view, plugin.view?.(view));
    this.#isCurrent = true;
    this.#last = reuseIfSameFields(this.#last, view);
    return this.#last;
  }

  /**
   * Returns the newest entries. The user's own pool leaves out renames and settings, because nobody needs to be told of
   * their own changes.
   */
  #newest(): readonly Entry[] {
    const all = this.#openPool.entries.newest();
    if (!this.#openPool.members.isOwn) return all;
    if (this.#ownPoolEntries?.all !== all) {
      this.#ownPoolEntries = { all, shown: all.filter((it) => !isMinorChange(it)) };
    }
    return this.#ownPoolEntries.shown;
  }

  #older(): Partial<PoolView> {
    const { entries, members } = this.#openPool;
    const { window } = entries;
    const late = window.late();
    const isShown = (entry: Entry) => !members.isOwn || !isMinorChange(entry);
    const earlier = window.earlier.view(window.newest().length, isShown);
    return {
      ...(late.length > 0 && { late }),
      ...(earlier && { earlier }),
      ...(window.hasOlder && { hasOlder: true }),
    };
  }

  #conversation(people: readonly MemberView[]): Partial<PoolView> {
    const { rules, keeping, peers } = this.#openPool;
    const from = [people, peers.met];
    if (!this.#unsyncedDevicesCache?.from.every((source, at) => source === from[at])) {
      this.#unsyncedDevicesCache = {
        from,
        ids: reuseIfEqual(this.#unsyncedDevicesCache?.ids, unheard(people, peers.met)),
      };
    }
    return {
      ...(rules.current !== DEFAULT_RULES && { rules: rules.current }),
      ...(keeping.daysHere > 0 && { keptDaysHere: keeping.daysHere }),
      ...(this.#unsyncedDevicesCache.ids.length > 0 && { unheard: this.#unsyncedDevicesCache.ids }),
    };
  }

  /** Returns the open invites, and sets a timer that rebuilds the view when the first invite expires. */
  #invites(): PoolView['invites'] {
    const { deps, members, changed } = this.#openPool;
    const nowMs = deps.session.nowMs();
    const invites = members.openInvites(nowMs);
    this.#cancelExpiry?.();
    if (invites.length > 0) {
      const firstMs = Math.min(...invites.map(({ expiryMs }) => expiryMs));
      this.#cancelExpiry = this.#openPool.scope.after(Math.ceil(firstMs - nowMs), changed);
    }
    return invites;
  }

  #build(): PoolView {
    const {
      deps,
      ref: pool,
      members,
      values,
      entries,
      history,
      recipients,
      peers,
    } = this.#openPool;
    const people = this.members.list();
    if (people !== this.#last?.members || entries.holders.isOutdated)
      entries.copies.devicesChanged();
    entries.aggregations.refresh();
    const mine = this.members.own;
    const alarm =
      this.#openPool.alarm.current() ??
      reuseIfEqual(this.#last?.alarm, capacityAlarm(this.#openPool));
    const name = members.isOwn ? OWN_POOL_NAME.name : (entries.poolName ?? values.listedName);
    const newest = this.#newest();
    const delivery = recipients.delivery(newest, people, mine, peers.deliveries, {
      rule: this.#openPool.rules.current.history,
      beforeMs: (user) => this.#openPool.keeping.hiddenBeforeMs(user),
    });
    const missing = this.#openPool.known.missing();
    const questions = this.#openPool.review.questions();
    return {
      id: toHex(pool[1]),
      name: name ?? friendlyPoolName(pool[1]),
      ...(members.isOwn && OWN_POOL_NAME),
      ...(name === undefined ? { hasInventedName: true } : {}),
      hue: friendlyName(pool[1]).hue,
      ...this.#conversation(people),
      createdMs: deps.chains.pool(pool)?.states[0]?.timeMs ?? 0,
      joinedMs: this.#openPool.authors.joiningOf(this.#openPool.userId)?.timeMs ?? 0,
      role: this.#openPool.isOwner ? 'owner' : 'member',
      ...(questions.length > 0 && {
        unconfirmed: reuseIfEqual(this.#last?.unconfirmed, questions),
      }),
      members: people,
      entries: newest,
      ...this.#older(),
      ...(history.isReading ? { isReading: true } : {}),
      ...(missing > 0 ? { missing } : {}),
      files: entries.fileEntries(),
      ...(history.hasUnreadFiles && { hasOlderFiles: true }),
      ...this.#openPool.unread.view(),
      ...(delivery.length > 0 ? { delivery } : {}),
      ignored: this.#openPool.ignored.view(entries.people, members),
      invites: this.#invites(),
      ...(alarm === undefined ? {} : { alarm }),
    };
  }
}

function unheard(people: readonly MemberView[], met: ReadonlySet<string>): readonly Id[] {
  const others = people.flatMap(({ devices }) => devices).filter(({ isThis }) => !isThis);
  // An always-on device passes on the messages of offline devices, so no messages are missing once an always-on device
  // is reached.
  const hasAll = others.some(({ deviceId, kind, path }) => {
    return kind === 'anchor' && (met.has(deviceId) || path === 'indirect');
  });
  const away = others.filter(({ deviceId, path }) => path === 'offline' && !met.has(deviceId));
  return hasAll ? [] : away.map(({ deviceId }) => deviceId);
}
