// Builds the summary that stands in for a pool while it sleeps.

import { expiryOf } from '../../identity/stored-account.ts';
import type { Entry } from '../../view/entries.ts';
import { isMinorChange } from '../../view/is-minor-change.ts';
import type { PoolView } from '../../view/pool.ts';
import { EXPIRY_ASLEEP_MS, EXPIRY_CHECK_MS, SLEEP_MAX_MS } from '../limits.ts';
import type { PoolInstance } from '../pool-instance.ts';
import { isTextOrFile } from '../relations/aggregate-entry.ts';
import { DAY_MS } from '../rules/rules.ts';
import { isUnread } from '../unread/is-unread.ts';
import { hasAllRecords } from './exchange-needs.ts';
import { type Summary, summaryFingerprintOf } from './summary.ts';

export function summarize(openPool: PoolInstance, isLacking: boolean): Summary {
  const view = openPool.view();
  const plugins = [...openPool.plugins.values()].flatMap((plugin) => plugin.summary?.(view) ?? []);
  const kept = [...listedEntries(view), ...plugins.flatMap(({ entries = [] }) => entries)];
  const devices = view.members.flatMap((it) => it.devices.map(({ deviceId }) => deviceId));
  const messages = [...kept, ...plugins.flatMap(({ hidden = [] }) => hidden)].filter(isTextOrFile);
  const expiryMs =
    messages.reduce((ms, it) => Math.min(ms, it.timeMs), Infinity) + retentionMsOf(view);
  return {
    ...(expiryMs < Infinity && { expiryMs }),
    basis: summaryFingerprintOf(openPool.deps.chains, openPool.ref, openPool.self.device),
    dueMs: wakeTimeMsOf(view, openPool.deps.session.nowMs(), expiryMs),
    isMember: openPool.isMember,
    inStep: devices.filter((device) => hasAllRecords(openPool, device)),
    isLacking,
    view: plugins.reduce(
      (short, { shorten }) => shorten?.(short) ?? short,
      shortView(view, new Set(kept.map(({ id }) => id))),
    ),
    memos: Object.assign({}, ...plugins.map(({ memos }) => memos)),
    screen: screenOf(openPool, view),
  };
}

/**
 * Returns the picture of the pool that the page shows until the engine runs. A pool whose messages expire gets none,
 * because nothing would remove an expired message from the picture.
 */
function screenOf({ deps, isMember, self }: PoolInstance, view: PoolView): Summary['screen'] {
  if (!isMember || retentionMsOf(view) < Infinity) return undefined;
  const data = deps.platform.firstScreen?.screenOf?.(view);
  return data === undefined ? undefined : { data, untilMs: expiryOf(deps.chains, self) };
}

/** Returns how long messages are kept: the shorter of the pool's limit and this device's, or Infinity without one. */
function retentionMsOf({ rules, keptDaysHere }: PoolView): number {
  return Math.min(rules?.keptDays || Infinity, keptDaysHere || Infinity) * DAY_MS;
}

/**
 * Returns when the pool must wake up, which is mostly when the next invite or message expires. `listedMs` is the time
 * at which the first message in the summary expires.
 */
function wakeTimeMsOf(view: PoolView, nowMs: number, listedMs: number): number {
  const keptMs = retentionMsOf(view);
  const readMs = (view.entries.find(isTextOrFile)?.timeMs ?? Infinity) + keptMs;
  // The pool also wakes up periodically, to expire what the view does not show: older messages that are not loaded,
  // drawings, and other people's whispers.
  const otherMs = Math.max((view.createdMs ?? 0) + keptMs, nowMs + EXPIRY_ASLEEP_MS);
  return Math.min(
    nowMs + SLEEP_MAX_MS,
    Math.max(Math.min(listedMs, readMs, otherMs), nowMs + EXPIRY_CHECK_MS),
    ...view.invites.map((it) => it.expiryMs),
  );
}

/**
 * Returns the entries that a list of pools needs: the newest entry, the newest message and the newest unread message.
 * Albums are included whole, because an album counts as one message.
 */
function listedEntries(view: PoolView): readonly Entry[] {
  const told = view.entries.filter((it) => !isMinorChange(it));
  const shown = told.filter(({ author }) => view.ignored[author.userId]?.how !== 'blocked');
  // A whisper or its deletion may be listed under another pool, so the newest entry that is neither is included too.
  const ofPool = shown.filter((it) => !('whisperTo' in it) && it.kind !== 'retracted');
  const newest = [told, shown, ofPool].flatMap((entries) => [
    ...entries.slice(-1),
    ...entries.filter(({ id }) => isUnread(view, id)).slice(-1),
  ]);
  const albums = new Set(newest.filter(isTextOrFile).flatMap(({ album }) => album?.id ?? []));
  const inAlbums = [...view.entries.filter(isTextOrFile), ...view.files].filter(
    ({ id, album }) => album && (albums.has(album.id) || isUnread(view, id)),
  );
  return [...newest, ...inAlbums, ...shown.filter(isTextOrFile).slice(-1)];
}

function shortView(view: PoolView, kept: ReadonlySet<string>): PoolView {
  const { earlier: _earlier, late: _late, hasOlder: _hasOlder, ...rest } = view;
  return {
    ...rest,
    isAsleep: true,
    entries: view.entries.filter(({ id }) => kept.has(id)),
    files: view.files.filter(({ id }) => kept.has(id)),
  };
}
