// What a person has entered in the search, and the query for it.

import type { Entry, Id, PersonView, PoolView, SearchQuery } from '@rockpool/client-core';
import { shownName, withDistinctNames } from '../../ui/distinct-name.ts';

type Author = Pick<PersonView, 'userId' | 'name'>;

/** Empty texts stand for any value. Days are as a date field gives them: `2026-12-26`. */
export interface SearchForm {
  readonly words: string;
  readonly poolId: Id;
  readonly userId: Id;
  /** The person who was chosen last. The filter may know them only from hits that are gone. */
  readonly chosen?: Author | undefined;
  readonly kind: '' | 'file' | 'text';
  readonly firstDay: string;
  readonly lastDay: string;
}

export const NO_FILTERS = { userId: '', kind: '', firstDay: '', lastDay: '' } as const;

export function hasFilters({ userId, kind, firstDay, lastDay }: SearchForm): boolean {
  return userId + kind + firstDay + lastDay !== '';
}

export function hasReversedDays({ firstDay, lastDay }: SearchForm): boolean {
  return (startOfDay(firstDay) ?? -Infinity) > (startOfDay(lastDay) ?? Infinity);
}

/** The words to look for in the names of folders' files. Those have no author or day to filter by. */
export function fileWordsOf(form: SearchForm): string {
  const isFiltered = form.kind === 'text' || hasFilters({ ...form, kind: '' });
  return isFiltered ? '' : (queryOf(form).words ?? '');
}

export function queryOf(form: SearchForm): SearchQuery {
  const { poolId, userId, kind } = form;
  // People put a phrase in quotation marks, which its message does not have.
  const words = form.words.replace(/["“”„«»]/g, ' ').trim() || form.words.trim();
  const [sinceMs, beforeMs] = [startOfDay(form.firstDay), startOfDay(form.lastDay, 1)];
  return {
    ...(words && { words }),
    ...(poolId && { poolId }),
    ...(userId && { userId }),
    ...(kind && { kind }),
    ...(sinceMs !== undefined && { sinceMs }),
    ...(beforeMs !== undefined && { beforeMs }),
  };
}

/** The members, and whoever else wrote one of the entries in view or is among `others`: people who have left. */
export function knownAuthors(
  pools: readonly Pick<PoolView, 'members' | 'entries' | 'earlier' | 'files'>[],
  others: readonly Author[],
): readonly Author[] {
  const members = pools.flatMap((pool) => pool.members);
  const entries = pools.flatMap((pool): Entry[] => [
    ...pool.files,
    ...(pool.earlier?.entries ?? []),
    ...pool.entries,
  ]);
  const authors = [...others, ...entries.map(({ author }) => author)];
  const former = new Map(authors.map((it) => [it.userId, it]));
  for (const { userId } of members) former.delete(userId);
  return [...members, ...former.values()];
}

/** The options of the filter by person. `members` has a person once for each pool, in which the name may differ. */
export function authorOptions(members: readonly Author[]) {
  const people = [...Map.groupBy(members, ({ userId }) => userId)].map(([userId, all]) => {
    return { userId, name: [...new Set(all.map(({ name }) => name))].join(', ') };
  });
  return withDistinctNames(people)
    .map((it) => ({ value: it.userId, text: shownName(it) }))
    .sort((a, b) => a.text.localeCompare(b.text));
}

/** The start of a day in local time, in which a day may have 23 or 25 hours. Undefined if `day` is not a valid date. */
export function startOfDay(day: string, daysLater = 0): number | undefined {
  const date = new Date(`${day}T00:00`);
  const timeMs = date.setDate(date.getDate() + daysLater);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}
