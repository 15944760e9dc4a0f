// Judges the notes about one message: which of them count, and what they make of it. Pure.

import { EDITS_KEPT_MAX, REACTIONS_SHOWN_MAX } from '../../limits.ts';
import type { Note } from '../../pool/notes/notes.ts';
import { compareKeys, type TimelineKey } from '../../records/timeline.ts';
import type { Importance, MessageMarks, Reaction, TextVersion } from '../../view/entries.ts';

export interface NotedMessage {
  /** Hex. */
  readonly author: string;
  /** Undefined for a file. */
  readonly original: TextVersion | undefined;
  /** How many owners make a message important that was marked at this time. */
  confirmationsAt(key: TimelineKey): number;
}

export interface Judged
  extends Pick<
    MessageMarks,
    'reactions' | 'moreReactions' | 'isPinned' | 'importance' | 'mentions'
  > {
  readonly versions?: readonly TextVersion[];
  /** The record id (hex) that the message answers. */
  readonly answers?: string;
}

/** [CON-1] `notes` are sorted, oldest first. */
export function judgeNotes(notes: readonly Note[], message: NotedMessage): Judged {
  const { author, original } = message;
  const own = notes.filter(({ user }) => user === author);
  const byOwners = notes.filter(({ isByOwner }) => isByOwner);
  const edits = original ? own.filter(({ kind }) => kind === 'edit').slice(-EDITS_KEPT_MAX) : [];
  const versions = edits.map(({ value, key }) => ({ text: value, timeMs: key.ms }));
  const answers = own.findLast(({ kind }) => kind === 'reply')?.value;
  const mentions = own.findLast(({ kind }) => kind === 'mention')?.mentioned;
  const importance = importanceOf(byOwners, edits.at(-1), message);
  return {
    ...(original && edits.length > 0 && { versions: [original, ...versions] }),
    ...(answers !== undefined && { answers }),
    ...(mentions && { mentions }),
    ...(byOwners.findLast(({ kind }) => kind === 'pin')?.isOn && { isPinned: true }),
    ...(importance && { importance }),
    ...reactionsOf(notes),
  };
}

/** [CON-3] The users (hex) who have acknowledged the current text of a message. */
export function acknowledgedBy(notes: readonly Note[], author: string): readonly string[] {
  const lastEdit = notes.findLastIndex(({ kind, user }) => kind === 'edit' && user === author);
  return notes
    .slice(lastEdit + 1)
    .flatMap(({ kind, user }) => (kind === 'acknowledge' ? user : []));
}

/** [CON-2] */
function importanceOf(
  byOwners: readonly Note[],
  lastEdit: Note | undefined,
  { author, confirmationsAt }: NotedMessage,
): Importance | undefined {
  const unmarked = byOwners.findLastIndex(({ kind, isOn }) => kind === 'important' && !isOn);
  const since = byOwners.slice(unmarked + 1);
  const marking = since.find(({ kind }) => kind === 'important');
  if (marking === undefined) return undefined;
  const supporters = new Set<string>();
  for (const { kind, user, key, isOn } of since) {
    if (kind !== 'important' && kind !== 'confirm') continue;
    // An author must not put other words under the names of the owners.
    const isOfThisText = user === author || !lastEdit || compareKeys(key, lastEdit.key) > 0;
    if (isOn && isOfThisText) supporters.add(user);
    else supporters.delete(user);
  }
  const missing = Math.max(0, confirmationsAt(marking.key) - supporters.size);
  return { userIds: [...supporters], missing };
}

function reactionsOf(notes: readonly Note[]): Pick<Judged, 'reactions' | 'moreReactions'> {
  const byEmoji = new Map<string, Set<string>>();
  for (const { kind, value, user, isOn } of notes) {
    if (kind !== 'reaction') continue;
    if (isOn) byEmoji.set(value, (byEmoji.get(value) ?? new Set<string>()).add(user));
    else byEmoji.get(value)?.delete(user);
  }
  const all: readonly Reaction[] = [...byEmoji]
    .filter(([, users]) => users.size > 0)
    .map(([emoji, users]) => ({ emoji, userIds: [...users] }));
  if (all.length === 0) return {};
  const byFrequency = all.toSorted((a, b) => b.userIds.length - a.userIds.length);
  const rare = new Set(byFrequency.slice(REACTIONS_SHOWN_MAX));
  const moreReactions = [...rare].reduce((sum, { userIds }) => sum + userIds.length, 0);
  return { reactions: all.filter((it) => !rare.has(it)), ...(rare.size > 0 && { moreReactions }) };
}
