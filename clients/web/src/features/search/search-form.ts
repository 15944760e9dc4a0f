// The values of the search form, and their conversion into a query.

import type { Entry, Id, PersonView, PoolView, SearchQuery } from '@rockpool/client-core';
import { shownName, withDistinctNames } from '../../ui/distinct-name.ts';

type Author = Pick<PersonView, 'userId' | 'name'>;

/** An empty string matches any value. Days are in the format of a date field: `2026-12-26`. */
export interface SearchForm {
  readonly words: string;
  readonly poolId: Id;
  readonly userId: Id;
  /**
   * The author who is selected in the filter. A former member may be known only from earlier hits, and without this
   * copy would vanish from the filter's options.
   */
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

/**
 * Returns the words to search for in the file names of shared folders. The result is empty if a filter is set, because
 * those files have no author or day to filter by.
 */
export function fileWordsOf(form: SearchForm): string {
  const isFiltered = form.kind === 'text' || hasFilters({ ...form, kind: '' });
  return isFiltered ? '' : (queryOf(form).words ?? '');
}

export function queryOf(form: SearchForm): SearchQuery {
  const { poolId, userId, kind } = form;
  // Quotation marks are removed, because people put them around a phrase, but the message does not contain them.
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

/** Returns the members, plus the former members who wrote a loaded entry or are among `others`. */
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

/** Returns the options for the filter by author. `members` may list a person once for each pool, under different names. */
export function authorOptions(members: readonly Author[]) {
  const people = [...Map.groupBy(members, ({ userId }) => userId)].map(([userId, all]) => {
    return { userId, name: [...new Set(all.map(({ name }) => name))].join(', ') };
  });
  return withDistinctNames(people)
    .map((it) => ({ value: it.userId, text: shownName(it) }))
    .sort((a, b) => a.text.localeCompare(b.text));
}

/**
 * Returns the start of a day in local time, where a day may have 23 or 25 hours. Returns undefined if `day` is not a
 * valid date.
 */
export function startOfDay(day: string, daysLater = 0): number | undefined {
  const date = new Date(`${day}T00:00`);
  const timeMs = date.setDate(date.getDate() + daysLater);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}
