import type { ActionError, SearchQuery, SearchResult } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { DEVICE_FAILURE } from '../../ui/use-action.ts';

/** Before each search, so that fast typing causes few of them, and the page is drawn between two. */
const PAUSE_MS = 30;
/** After this time without an answer, the person is told that the search still runs. */
const SLOW_MS = 300;
/** Hits are asked for again, because their messages can be edited or deleted while they are shown. */
const REFRESH_MS = 5_000;

interface Answer {
  /** What was asked. Until the next answer, this is not the newest query. */
  readonly query: SearchQuery;
  readonly result?: SearchResult;
  readonly error?: ActionError;
}

/** Searches again and again, without a long pause until all stored messages are read. */
export function useSearch(query: SearchQuery) {
  const { rockpool } = useServices();
  const [answer, setAnswer] = useState<Answer>();
  const [isSlow, setIsSlow] = useState(false);
  useEffect(() => {
    let isStale = false;
    let isAnswered = false;
    const search = async () => {
      const found = await rockpool
        .search(query)
        .catch(() => ({ ok: false, error: DEVICE_FAILURE }) as const);
      if (isStale) return;
      isAnswered = true;
      setIsSlow(false);
      setAnswer(found.ok ? { query, result: found.value } : { query, error: found.error });
      if (found.ok) timer = setTimeout(search, found.value.progress < 1 ? PAUSE_MS : REFRESH_MS);
    };
    let timer = setTimeout(search, PAUSE_MS);
    const slowTimer = setTimeout(() => isAnswered || setIsSlow(true), SLOW_MS);
    return () => {
      isStale = true;
      clearTimeout(timer);
      clearTimeout(slowTimer);
    };
  }, [rockpool, query]);
  return { answer, isSlow };
}
