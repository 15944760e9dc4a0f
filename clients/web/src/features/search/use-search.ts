import type { ActionError, SearchQuery, SearchResult } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { useServices } from '../../services.ts';
import { DEVICE_FAILURE } from '../../ui/use-action.ts';

/** Before each search, so that fast typing causes few of them, and the page is drawn between two. */
const PAUSE_MS = 30;

interface Answer {
  /** What was asked. Until the next answer, this is not the newest query. */
  readonly query: SearchQuery;
  readonly result?: SearchResult;
  readonly error?: ActionError;
}

/** Searches again and again, until all stored messages are read or the query changes. */
export function useSearch(query: SearchQuery): Answer | undefined {
  const { rockpool } = useServices();
  const [answer, setAnswer] = useState<Answer>();
  useEffect(() => {
    let isStale = false;
    const search = async () => {
      const found = await rockpool
        .search(query)
        .catch(() => ({ ok: false, error: DEVICE_FAILURE }) as const);
      if (isStale) return;
      setAnswer(found.ok ? { query, result: found.value } : { query, error: found.error });
      if (found.ok && found.value.progress < 1) timer = setTimeout(search, PAUSE_MS);
    };
    let timer = setTimeout(search, PAUSE_MS);
    return () => {
      isStale = true;
      clearTimeout(timer);
    };
  }, [rockpool, query]);
  return answer;
}
