// Turns the view of an engine into the screen that the model judges, with the names of the plan in place of ids.

import { type ClientView, type Entry, isUnread, type PoolView } from '../../src/index.ts';
import { labelsIn } from './labels.ts';
import type { Screen, Shown } from './model/screen.ts';
import type { Pool } from './pool.ts';

type PersonOf = (userId: string) => string;

/**
 * Undefined unless the device shows the pool. Notes count for the club. The first messages of the chat are whispers in another pool,
 * whose rules apply to them, so they count for that.
 */
export function readScreen(
  view: ClientView,
  { id, name, facts }: Pool,
  personOf: PersonOf,
): Screen | undefined {
  const { pools, ownPool, me } = view;
  const pool = pools.find((it) => it.id === id);
  if (pool === undefined) return undefined;
  const shownIn = (it: PoolView, entries = it.entries) =>
    entries.flatMap((entry) => shownOf(it, entry, personOf));
  const isInChat = (entry: Entry) => 'isInChat' in entry;
  const isElsewhere = (entry: Entry) => isInChat(entry) || 'isChatInvite' in entry;
  const guests = pools
    .flatMap((it) => shownIn(it, it.entries.filter(isInChat)))
    .filter(({ label }) => facts.messages.has(label));
  const notes = name === 'club' && ownPool !== undefined ? shownIn(ownPool) : [];
  const unreadElsewhere = pool.entries.filter((it) => isElsewhere(it) && isUnread(pool, it.id));
  const delivery = pool.delivery ?? [];
  // A chat that starts lists the partner, who may not have joined.
  const members = name === 'chat' && pool.members.length <= 2 ? [] : pool.members;
  return {
    messages: [
      ...shownIn(
        pool,
        pool.entries.filter((it) => !isElsewhere(it)),
      ),
      ...guests,
      ...notes,
    ],
    deletedIds: pool.entries.filter(({ kind }) => kind === 'retracted').map(({ id }) => id),
    members: members.map(({ userId, role }) => `${personOf(userId)} ${role}`),
    keptDays: pool.rules?.keptDays ?? 0,
    history: pool.rules?.history ?? 'all',
    picture: pool.picture,
    unread: pool.unread - unreadElsewhere.length + guests.filter((it) => it.isUnread).length,
    draft: pool.draft?.split('-')[1],
    waiting: Object.fromEntries(delivery.map(({ id, waiting }) => [personOf(id), waiting])),
    questions: (pool.unconfirmed ?? []).map(({ person }) => personOf(person.userId)),
    isNew: me?.firstSync !== undefined,
  };
}

function shownOf(pool: PoolView, entry: Entry, personOf: PersonOf): readonly Shown[] {
  if (entry.kind !== 'text' && entry.kind !== 'file') return [];
  const texts =
    entry.kind === 'file' ? [entry.name] : (entry.versions ?? [entry]).map((it) => it.text);
  const [label = '', ...edits] = texts.flatMap(labelsIn);
  // A draft that another one has replaced becomes a note without a label.
  if (label === '') return [];
  const shown: Shown = {
    label,
    id: entry.id,
    timeMs: entry.timeMs,
    edits,
    quote: labelsIn(entry.replyTo?.text ?? '')[0],
    reactions: (entry.reactions ?? []).flatMap(({ userIds }) => userIds.map(personOf)).sort(),
    isPinned: entry.isPinned === true,
    isUnconfirmed: entry.isUnconfirmed === true,
    isUnread: isUnread(pool, entry.id),
    hasContent: entry.kind === 'text' || entry.transfer.state === 'complete',
    copies: entry.heldByOthers,
  };
  return [shown];
}
