// Finds new messages, files and members, and changes to messages, in the engine's view. Reports each update once, in
// the order of the pool's timeline.

import type { ClientView, Entry, FileEntry, Id, PoolView, TextEntry } from '@rockpool/client-core';
import type { MessageEvents } from './message-events.ts';
import { allPools } from './pool-facts.ts';

export type Update =
  | {
      readonly kind: 'entry';
      readonly pool: PoolView;
      readonly entry: Entry;
      readonly onRequest?: true;
    }
  /** A file was downloaded completely. */
  | { readonly kind: 'received'; readonly pool: PoolView; readonly entry: FileEntry }
  | { readonly kind: 'edited'; readonly pool: PoolView; readonly entry: TextEntry }
  /** A message has changed in a way for which a feature defines an event. */
  | {
      readonly kind: 'changed';
      readonly pool: PoolView;
      readonly entry: Message;
      readonly event: string;
    }
  | ({
      readonly kind: 'reacted';
      readonly pool: PoolView;
      readonly entry: Message;
    } & ReactionChange);

type Message = TextEntry | FileEntry;

interface ReactionChange {
  readonly userId: Id;
  readonly emoji: string;
  readonly isOn: boolean;
}

/**
 * This many entries are remembered after they have dropped out of the view, because they reappear if newer entries are
 * retracted.
 */
const FORMER_ENTRIES_MAX = 1_000;

interface ReportedPool {
  view: Pick<PoolView, 'entries' | 'files' | 'late'>;
  /** Maps each entry's id to the version of the entry that was last seen. */
  readonly reported: Map<Id, Entry>;
}

export class EntryReport {
  readonly #pools = new Map<Id, ReportedPool>();
  readonly #sinceMs: number;
  readonly #hasOwn: boolean;
  readonly #events: readonly MessageEvents[];
  /** Entries that were stored in an earlier run are reported only if this function returns true. */
  wasMissed: (entry: Entry) => boolean = () => false;
  /** If true, entries from before the person joined a pool, or before this device was linked, are reported too. */
  hasHistory = false;

  /** Entries from before `sinceMs` are not reported. Entries that this device wrote are reported only if `own` is given. */
  constructor(sinceMs: number, events: readonly MessageEvents[], own?: 'with own entries') {
    this.#events = events;
    this.#sinceMs = sinceMs;
    this.#hasOwn = own !== undefined;
  }

  /** Returns the updates since the previous view. */
  update(view: ClientView): readonly Update[] {
    return allPools(view).flatMap((pool) => this.#updatePool(pool, view.me));
  }

  #updatePool(pool: PoolView, me: ClientView['me']): readonly Update[] {
    const ownDevice = me?.deviceId;
    const linkedMs = me?.devices.find(({ isThis }) => isThis)?.addedMs ?? 0;
    const historyEndMs = (entry: Entry) =>
      this.hasHistory || entry.deviceId === ownDevice
        ? 0
        : Math.max(linkedMs, memberSinceMs(pool, entry));
    const last: ReportedPool = this.#pools.get(pool.id) ?? {
      view: { entries: [], files: [] },
      reported: new Map(),
    };
    this.#pools.set(pool.id, last);
    const changed = [
      ...(pool.late === last.view.late ? [] : (pool.late ?? [])),
      ...changedPart(last.view.entries, pool.entries),
      ...changedPart(last.view.files, pool.files),
    ];
    last.view = pool;
    const updates: Update[] = [];
    for (const entry of changed) {
      const before = last.reported.get(entry.id);
      last.reported.set(entry.id, entry);
      const isFromLastRun = before === undefined && entry.wasStored && !this.wasMissed(entry);
      if (entry === before || entry.timeMs < this.#sinceMs || isFromLastRun) continue;
      const isHistory = entry.timeMs < historyEndMs(entry);
      const isFromChain = entry.kind === 'joined' || entry.kind === 'membership';
      const isOwn = isFromChain ? entry.mine : entry.deviceId === ownDevice;
      const isNew =
        before === undefined ? !isHistory && (this.#hasOwn || !isOwn) : before.kind !== entry.kind;
      if (isNew) updates.push({ kind: 'entry', pool, entry });
      if (entry.kind === 'file' && !isOwn && isComplete(entry) && !mayHaveBeenComplete(before))
        updates.push({ kind: 'received', pool, entry });
      if (before === undefined) continue;
      const isOldEdit =
        isHistory &&
        entry.kind === 'text' &&
        (entry.versions?.at(-1)?.timeMs ?? 0) < historyEndMs(entry);
      const changes = changesOf(pool, before, entry, this.#events);
      updates.push(...changes.filter(({ kind }) => kind !== 'edited' || !isOldEdit));
    }
    forgetOldest(last);
    return updates;
  }
}

/**
 * Returns the time before which an entry counts as history. This can be earlier than the time of joining, because
 * others can write to a person in a private chat, or in a pool to which they have added the person, while the agent is
 * off and cannot join.
 */
function memberSinceMs({ chat, joinedMs = 0, addedMs = joinedMs }: PoolView, entry: Entry): number {
  return chat || entry.isAfterJoining ? 0 : Math.min(joinedMs, addedMs);
}

function isComplete(entry: Entry | undefined): boolean {
  return entry?.kind === 'file' && entry.transfer.state === 'complete';
}

/** A stored file that is still loading may be complete, because its state is unknown until its row has been read. */
function mayHaveBeenComplete(entry: Entry | undefined): boolean {
  return (
    isComplete(entry) || (entry?.kind === 'file' && !!entry.wasStored && !!entry.transfer.isLoading)
  );
}

function changesOf(
  pool: PoolView,
  before: Entry,
  entry: Entry,
  events: readonly MessageEvents[],
): readonly Update[] {
  if ((entry.kind !== 'text' && entry.kind !== 'file') || before.kind !== entry.kind) return [];
  const reacted = [...onlyIn(before, entry, false), ...onlyIn(entry, before, true)];
  const isEdited = entry.kind === 'text' && before.kind === 'text' && entry.text !== before.text;
  return [
    ...(isEdited ? [{ kind: 'edited', pool, entry } as const] : []),
    ...reacted.map((change) => ({ kind: 'reacted', pool, entry, ...change }) as const),
    ...events
      .flatMap((it) => it.changeOf?.(before, entry) ?? [])
      .map((event) => ({ kind: 'changed', pool, entry, event }) as const),
  ];
}

/**
 * Returns the reactions that the message version `one` has and `other` lacks. Skips emojis that may be missing from
 * `other` only because its list is truncated.
 */
function onlyIn(one: Message, other: Message, isOn: boolean): readonly ReactionChange[] {
  if (one.reactions === other.reactions) return [];
  return (one.reactions ?? []).flatMap(({ emoji, userIds }) => {
    const same = other.reactions?.find((reaction) => reaction.emoji === emoji);
    if (same === undefined && other.moreReactions !== undefined) return [];
    const known = new Set(same?.userIds);
    return userIds.filter((id) => !known.has(id)).map((userId) => ({ userId, emoji, isOn }));
  });
}

/** Forgets the oldest entries that are no longer in the view, so that memory does not grow with the number of messages. */
function forgetOldest({ view: { entries, files }, reported }: ReportedPool): void {
  const keptMax = entries.length + files.length + FORMER_ENTRIES_MAX;
  if (reported.size < keptMax + FORMER_ENTRIES_MAX) return;
  const shown = new Set([...entries, ...files].map(({ id }) => id));
  for (const id of reported.keys()) {
    if (reported.size > keptMax && !shown.has(id)) reported.delete(id);
  }
}

/**
 * Returns the entries of `now` that lie between the common prefix and the common suffix of both lists. `now` may lack
 * the oldest entries of `before`, because a view drops old entries when new ones arrive.
 */
function changedPart(before: readonly Entry[], now: readonly Entry[]): readonly Entry[] {
  if (now === before) return [];
  const [first] = now;
  const kept = first === undefined ? before : before.slice(Math.max(0, before.indexOf(first)));
  const longer = now.length - kept.length;
  let from = 0;
  while (from < now.length && now[from] === kept[from]) from++;
  let end = now.length;
  while (end > from && end - longer > from && now[end - 1] === kept[end - 1 - longer]) end--;
  return now.slice(from, end);
}
